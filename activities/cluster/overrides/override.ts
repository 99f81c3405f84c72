import {
  type Override,
  type OverrideTargetName,
  overrideTargets,
} from '../../../domain/overrides/override.ts';
import {
  decideRevert,
  decideSet,
  type OverrideReading,
  readOverrideIn,
} from '../../../domain/overrides/rules.ts';
import type { OverrideEnd } from '../../../domain/overrides/state.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import { failure } from '../../common/failure.ts';
import { createBudget } from '../../connections/api/budget.ts';
import { type ClusterAccess, withApi } from '../../connections/api/cluster-api.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';
import { readOverrideTarget, readUnlessGone } from '../../connections/objects/reads.ts';
import { patchOnce, retryOnConflict } from '../platform/update-object.ts';

/** Enough for one object of about 20 kB, plus failover through a master if the endpoint is down. */
const LIMITS = { apiCalls: 20, bytes: 2_000_000 };

/**
 * Sets the override's key. `requireWatched` throws if no watchdog would revert it. It is called between each read and
 * write, so a delayed attempt writes nothing: a revert changes the version that its patch was built for.
 */
export async function setLease(
  access: ClusterAccess,
  override: Override,
  requireWatched: (override: Override) => Promise<void>,
): Promise<ActivityResult> {
  const { object: path, key } = overrideTargets[override.target];
  return await retryOnConflict(access, async (api) => {
    const object = await readOverrideTarget(api, path);
    await requireWatched(override);
    const verdict = decideSet(object, override);
    if (verdict.may === 'held') return { changed: false, sentence: `${key} is already set by this override` };
    if (verdict.may === 'foreign')
      throw failure('LeaseForeign', `${key} was not set by this override: ${verdict.evidence.join('; ')}`);
    const wasApplied = async () => decideSet(await readOverrideTarget(api, path), override).may === 'held';
    await patchOnce(api, path, verdict.patch, wasApplied);
    return { changed: true, sentence: `${key} is set until ${override.deadline} at the latest` };
  });
}

/** Needs no watchdog or approval and runs even while recoveries are paused: it only restores the previous value. */
export async function restoreLease(access: ClusterAccess, override: Override): Promise<OverrideEnd> {
  const { object: path, key } = overrideTargets[override.target];
  return await retryOnConflict(access, async (api) => {
    const object = await readUnlessGone(api, path);
    // The setting was deleted with its object. An open watchdog would block every later override on the cluster.
    if (object === undefined)
      return revertResult('already-gone', false, `${path} was deleted, including ${key}`);
    const verdict = decideRevert(object, override);
    if (verdict.is === 'gone') return revertResult('already-gone', false, verdict.sentence);
    const wasApplied = async () => decideRevert(await readOverrideTarget(api, path), override).is === 'gone';
    if (verdict.patch) await patchOnce(api, path, verdict.patch, wasApplied);
    if (verdict.is === 'ours') return revertResult('restored', true, verdict.sentence);
    const { keyRemains, evidence } = verdict;
    const sentence = keyRemains
      ? `${key} is set but differs from this override, so it was left unchanged`
      : `${key} was removed by someone else`;
    return { ...revertResult('foreign', verdict.patch !== undefined, sentence), keyRemains, evidence };
  });
}

function revertResult(outcome: OverrideEnd['outcome'], changed: boolean, sentence: string): OverrideEnd {
  return { outcome, changed, keyRemains: false, sentence, evidence: [] };
}

/** Used to find leftover overrides. */
export async function readLease(access: ClusterAccess, target: OverrideTargetName): Promise<OverrideReading> {
  const read = (api: Kubernetes) => readUnlessGone(api, overrideTargets[target].object);
  const object = await withApi(access, read, { budget: createBudget(LIMITS) });
  // The setting was deleted with its object.
  return object === undefined ? { state: 'free' } : readOverrideIn(object, target);
}
