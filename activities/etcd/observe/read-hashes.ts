import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import type { DataHash } from '../../../domain/runbooks/etcd-recovery/postconditions.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { failure, messageOf } from '../../failure.ts';
import { parseHash } from '../parse/etcdctl.ts';

/** To compute a hash, etcd reads every revision of every key. */
const TIMEOUT_MS = 60_000;

/** The hash of each member's data at the latest revision common to all members. Transport errors propagate. */
export async function readHashes(
  transport: NodeTransport,
  { masters }: EtcdObservation,
  signal: AbortSignal,
): Promise<DataHash[]> {
  const revision = Math.min(...masters.map(({ view }) => valueOf(view.status)?.revision ?? 0));
  if (!(revision > 0)) throw failure('OutcomeUnknown', 'a member did not report its revision');
  return Promise.all(masters.map(({ name }) => readHash(transport, name, revision, signal)));
}

export async function readHash(
  transport: NodeTransport,
  node: string,
  revision: number,
  signal: AbortSignal,
): Promise<DataHash> {
  const call = { node, script: 'hash-etcd.sh' as const, runId: 'observe', args: [node, String(revision)] };
  const { hash = '' } = await transport.run({ ...call, timeoutMs: TIMEOUT_MS, signal });
  try {
    return parseHash(hash, revision);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: hash-etcd: ${messageOf(error)}`);
  }
}
