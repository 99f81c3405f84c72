import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { valueOf } from '../../../../domain/cluster/reading.ts';
import type { DataHash } from '../../../../domain/run/etcd/postconditions.ts';
import type { MembersSeen } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { failure, messageOf } from '../../../common/failure.ts';
import { unreadable } from '../../control-plane/readings.ts';
import { parseHash } from '../parse/etcdctl.ts';
import { parseView, revisionIn } from '../parse/member-view.ts';
import { type NodeAccess, runScript } from '../run-script.ts';

const READ_MS = 30_000;

interface MembersRead extends MembersSeen {
  /** The member's current revision, which released scripts report only on request. */
  revision?: number | undefined;
}

/** To compute a hash, etcd reads every revision of every key. */
const TIMEOUT_MS = 60_000;

/** Queries every surviving member on its own master. An unresponsive member's view is unknown. */
export async function readAllMembers(
  access: NodeAccess,
  { survivors, runId }: { survivors: { node: string }[]; runId: string },
  also: 'revision'[] = [],
): Promise<MembersRead[]> {
  return await Promise.all(survivors.map(({ node }) => readMembers(access, node, runId, also)));
}

async function readMembers(
  access: NodeAccess,
  node: string,
  runId: string,
  also: string[],
): Promise<MembersRead> {
  const source = `etcd on ${node}`;
  try {
    const values = await runScript(access, node, ['read-members.sh', ...also], READ_MS, runId);
    return { name: node, view: parseView(values, source), revision: revisionIn(values) };
  } catch (error) {
    access.signal.throwIfAborted();
    const why = unreadable(error, source);
    return { name: node, view: { self: why, members: why } };
  }
}

/** The highest revision among the surviving members. Throws `MembershipUnclear` if one did not report its revision. */
export function highestRevision(read: MembersRead[]): number {
  const revisions = read.map(({ name, revision, view }) => {
    // The member list needs quorum. Without it, the revision may be stale.
    if (view.members.known && revision !== undefined) return revision;
    const why = view.members.known ? 'the member did not report it' : view.members.why;
    throw failure('MembershipUnclear', `the revision of ${name} is unknown: ${why}`);
  });
  return Math.max(...revisions);
}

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
