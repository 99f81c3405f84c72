import type { EtcdHost, EtcdPod, MemberView } from '../../../../domain/cluster/etcd/observation.ts';
import { type Reading, type Unknown, unknown, valueOf } from '../../../../domain/cluster/reading.ts';
import { messageOf } from '../../../common/failure.ts';
import type { Values } from '../../../connections/node/script-values.ts';
import { mapReading, parsedReading, unreadable } from '../../control-plane/readings.ts';
import { parseFreeSpace, parseHost } from '../parse/host.ts';
import { parsePodOnNode } from '../parse/master.ts';
import { parseView, unknownView } from '../parse/member-view.ts';
import { type NodeAccess, runScript } from '../run-script.ts';

export interface MemberObservation {
  view: MemberView;
  host: Reading<EtcdHost>;
  room: Reading<{ freeBytes: number }>;
  /** According to the node's container runtime. */
  pod: Reading<EtcdPod>;
}

/** Longer than the sum of the script's timeouts: an unresponsive member gets four seconds per query. */
const TIMEOUT_MS = 35_000;

/** Queries only the member on one master. Throws only if `signal` aborts. */
export async function queryMember(access: NodeAccess, node: string): Promise<MemberView> {
  try {
    const values = await runScript(access, node, ['observe-etcd.sh', 'member'], TIMEOUT_MS);
    return parseView(values, `etcd on ${node}`);
  } catch (error) {
    access.signal.throwIfAborted();
    return unknownView(unreadable(error, `${node}: observe-etcd.sh`));
  }
}

/** Queries the member on one master and inspects its disk. Throws only if `signal` aborts. */
export async function observeMember(
  access: NodeAccess,
  node: string,
  isBrief = false,
): Promise<MemberObservation> {
  const source = `${node}: observe-etcd.sh`;
  try {
    const values = await runScript(
      access,
      node,
      ['observe-etcd.sh', ...(isBrief ? ['brief'] : [])],
      TIMEOUT_MS,
    );
    const view = parseView(values, `etcd on ${node}`);
    const host = hostOf(values, source);
    return {
      view,
      host,
      room: parsedReading(() => parseFreeSpace(values), source),
      pod: mapReading(host, () => parsePodOnNode(values, valueOf(view.read)?.healthy === true)),
    };
  } catch (error) {
    access.signal.throwIfAborted();
    return unknownMember(unreadable(error, source));
  }
}

export function unknownMember(why: Unknown): MemberObservation {
  return { view: unknownView(why), host: why, room: why, pod: why };
}

/** Logs are unavailable without the container runtime, and missing evidence must not look like a healthy host. */
function hostOf(values: Values, source: string): Reading<EtcdHost> {
  const { runtimeError } = values;
  if (runtimeError !== undefined) return unknown(messageOf(`crictl: ${runtimeError}`), source);
  return parsedReading(() => parseHost(values), source);
}
