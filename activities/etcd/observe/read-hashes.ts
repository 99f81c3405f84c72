import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import type { DataHash } from '../../../domain/runbooks/etcd-recovery/postconditions.ts';
import { failure, messageOf } from '../../failure.ts';
import { parseHash } from '../parse/etcdctl.ts';
import { type NodeAccess, runScript } from '../run-script.ts';

/** To compute a hash, etcd reads every revision of every key. */
const TIMEOUT_MS = 60_000;

/** The hash of each member's data at the latest revision common to all members. Transport errors propagate. */
export async function readHashes(access: NodeAccess, { masters }: EtcdObservation): Promise<DataHash[]> {
  const revision = Math.min(...masters.map(({ view }) => valueOf(view.status)?.revision ?? 0));
  if (!(revision > 0)) throw failure('OutcomeUnknown', 'a member did not report its revision');
  return Promise.all(masters.map(({ name }) => readHash(access, name, revision)));
}

export async function readHash(access: NodeAccess, node: string, revision: number): Promise<DataHash> {
  const { hash = '' } = await runScript(access, node, ['hash-etcd.sh', revision], TIMEOUT_MS);
  try {
    return parseHash(hash, revision);
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: hash-etcd: ${messageOf(error)}`);
  }
}
