import { type Lease, leaseTargets } from '../../domain/lease/lease.ts';
import { judgeRestore, judgeSet } from '../../domain/lease/rules.ts';
import type { LeaseEnd } from '../../domain/lease/state.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { readLeaseObject, readUnlessGone } from '../connections/objects/reads.ts';
import { failure } from '../failure.ts';
import { onObject, patchOnce } from '../platform/on-object.ts';

/**
 * Sets the override's key. `requireWatched` throws if no watchdog would revert it. It is called between each read and
 * write, so a delayed attempt writes nothing: a revert changes the version that its patch was built for.
 */
export async function setLease(
  reach: Reach,
  lease: Lease,
  requireWatched: (lease: Lease) => Promise<void>,
): Promise<ActResult> {
  const { object: path, key } = leaseTargets[lease.target];
  return await onObject(reach, async (api) => {
    const object = await readLeaseObject(api, path);
    await requireWatched(lease);
    const judged = judgeSet(object, lease);
    if (judged.may === 'held') return { changed: false, sentence: `${key} is already set by this override` };
    if (judged.may === 'foreign')
      throw failure('LeaseForeign', `${key} was not set by this override: ${judged.evidence.join('; ')}`);
    const hasHappened = async () => judgeSet(await readLeaseObject(api, path), lease).may === 'held';
    await patchOnce(api, path, judged.patch, hasHappened);
    return { changed: true, sentence: `${key} is set until ${lease.deadline} at the latest` };
  });
}

/** Needs no watchdog or approval and runs even while recoveries are paused: it only restores the previous value. */
export async function restoreLease(reach: Reach, lease: Lease): Promise<LeaseEnd> {
  const { object: path, key } = leaseTargets[lease.target];
  return await onObject(reach, async (api) => {
    const object = await readUnlessGone(api, path);
    // The setting was deleted with its object. An open watchdog would block every later override on the cluster.
    if (object === undefined) return end('already-gone', false, `${path} was deleted, including ${key}`);
    const judged = judgeRestore(object, lease);
    if (judged.is === 'gone') return end('already-gone', false, judged.sentence);
    const hasHappened = async () => judgeRestore(await readLeaseObject(api, path), lease).is === 'gone';
    if (judged.patch) await patchOnce(api, path, judged.patch, hasHappened);
    if (judged.is === 'ours') return end('restored', true, judged.sentence);
    const { keyRemains, evidence } = judged;
    const sentence = keyRemains
      ? `${key} is set but differs from this override, so it was left unchanged`
      : `${key} was removed by someone else`;
    return { ...end('foreign', judged.patch !== undefined, sentence), keyRemains, evidence };
  });
}

function end(outcome: LeaseEnd['outcome'], changed: boolean, sentence: string): LeaseEnd {
  return { outcome, changed, keyRemains: false, sentence, evidence: [] };
}
