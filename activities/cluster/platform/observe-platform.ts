import type { PlatformView, Remediator, UnreachableAddress } from '../../../domain/cluster/platform-view.ts';
import type { OnPlatform } from '../../../domain/platform/platform.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import * as platform from '../../connections/objects/platform-reads.ts';
import { readEtcdOperatorLog } from '../../connections/objects/platform-reads.ts';
import * as reads from '../../connections/objects/reads.ts';
import { type ApiSession, read } from '../control-plane/api-session.ts';
import { parseRemediators } from './parse-platform.ts';
import { accessOn } from './platforms.ts';

/** More than any cluster has members, even counting old addresses. */
const MAX_ADDRESSES = 20;

/** Reads what the platform reports about the masters. */
export async function readPlatform(
  session: ApiSession,
  masters: string[],
  on: OnPlatform,
): Promise<PlatformView> {
  const { readOperators, healthChecksSource } = accessOn(on);
  const [operators, remediators] = await Promise.all([
    readOperators(session),
    read(session, healthChecksSource, (api) => readRemediators(api, session.isBrief ? [] : masters, on)),
  ]);
  return { ...operators, remediators };
}

export async function readHealthChecks(api: Kubernetes, on: OnPlatform) {
  const [machineChecks, nodeChecks] = await Promise.all([
    accessOn(on).listMachineHealthChecks(api),
    platform.listNodeHealthChecks(api),
  ]);
  return { machineChecks, nodeChecks };
}

/** Reads Machines and Nodes only if a health check could select them. With no `masters`, any check may cover one. */
export async function readRemediators(
  api: Kubernetes,
  masters: string[],
  on: OnPlatform,
): Promise<Remediator[]> {
  const { machineChecks, nodeChecks } = await readHealthChecks(api, on);
  if (masters.length === 0)
    return parseRemediators({ machineChecks, nodeChecks, machineLabels: undefined, nodeLabels: undefined });
  const [machines, nodes] = await Promise.all([
    machineChecks.length === 0 ? [] : platform.listMachines(api),
    nodeChecks.length === 0 ? [] : Promise.all(masters.map((name) => reads.readNode(api, name))),
  ]);
  const ofMasters = (machines ?? []).filter(({ status }) => masters.includes(status?.nodeRef?.name ?? ''));
  return parseRemediators({
    machineChecks,
    nodeChecks,
    nodeLabels: nodes.map(({ metadata }) => metadata?.labels ?? {}),
    // If a master has no Machine, any health check may select it.
    machineLabels:
      ofMasters.length < masters.length ? undefined : ofMasters.map(({ metadata }) => metadata?.labels ?? {}),
  });
}

/** Lists member addresses that the etcd operator cannot reach, which reveals a master whose address changed. */
export async function readUnreached(api: Kubernetes): Promise<UnreachableAddress[]> {
  return parseUnreached(await readEtcdOperatorLog(api));
}

/** `dial tcp 10.32.105.71:2379: connect: no route to host` */
const dialErrorPattern =
  /dial tcp \[?([0-9a-fA-F.:]{3,45}?)\]?:(?:2379|2380): (?:connect: )?(no route to host|connection refused|i\/o timeout)/g;

export function parseUnreached(log: string): UnreachableAddress[] {
  const found = new Map<string, UnreachableAddress>();
  for (const [, address = '', because = ''] of log.matchAll(dialErrorPattern)) {
    const key = `${address} ${because}`;
    const seen = found.get(key) ?? { address, because, times: 0 };
    seen.times += 1;
    if (found.size < MAX_ADDRESSES || found.has(key)) found.set(key, seen);
  }
  return [...found.values()];
}
