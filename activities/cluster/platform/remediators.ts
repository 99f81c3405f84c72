import type { PlannedRemediator } from '../../../domain/cluster/platform-view.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import {
  decidePause,
  decideResume,
  type PauseDecision,
  pausesIn,
  remediatorName,
} from '../../../domain/run/remediators.ts';
import { bindToCluster, type ClusterRegistry } from '../../common/cluster-registry.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { readUnlessGone } from '../../connections/objects/reads.ts';
import { isRecoveryOver } from '../../engine/temporal/run-over.ts';
import { patchOnce, retryOnConflict } from './update-object.ts';

export interface PauseInput {
  cluster: string;
  pins: { runId: string; remediators: PlannedRemediator[] };
}

type PauseParameters = PauseInput['pins'];
type RemediatorRef = PauseParameters['remediators'][number];
type Evaluate = (kind: RemediatorRef['kind'], object: unknown) => Promise<PauseDecision>;

/** `isOver`: whether a cpr run has definitely finished. */
export async function pauseRemediators(
  access: ClusterAccess,
  { runId, remediators }: PauseParameters,
  isOver: (runId: string) => Promise<boolean>,
): Promise<ActivityResult> {
  const evaluate: Evaluate = async (kind, object) => {
    const finished = new Set<string>();
    const { paused, pausedBy = [], remediates = [] } = pausesIn(kind, object);
    const busy = remediates.filter((node) => node in access.cluster.masters);
    if (busy.length > 0 && !paused && pausedBy.length === 0) return { is: 'busy', with: busy };
    for (const run of pausedBy) if (run !== runId && (await isOver(run))) finished.add(run);
    return decidePause(kind, object, runId, finished);
  };
  return await forEach(access, remediators, evaluate, {
    done: 'paused',
    so: 'already paused by this run',
    theirs: (by) => `paused by someone else (${by}), who must resume it`,
  });
}

/** Lifts only this run's pauses. */
export async function resumeRemediators(
  access: ClusterAccess,
  { runId, remediators }: PauseParameters,
): Promise<ActivityResult> {
  const evaluate: Evaluate = async (kind, object) => decideResume(kind, object, runId);
  return await forEach(access, remediators, evaluate, {
    done: 'resumed',
    so: 'not paused by this run',
    theirs: (by) => `paused by someone else (${by}) and was left unchanged`,
  });
}

interface Messages {
  done: string;
  so: string;
  theirs: (by: string) => string;
}

async function forEach(
  access: ClusterAccess,
  remediators: RemediatorRef[],
  evaluate: Evaluate,
  messages: Messages,
): Promise<ActivityResult> {
  const results: string[] = [];
  let changed = false;
  // Sequential, so that after a failure it is clear which ones were changed.
  for (const remediator of remediators) {
    const verdict = await applyToRemediator(access, remediator, evaluate);
    changed ||= verdict?.is === 'open';
    results.push(`${remediatorName(remediator)} is ${messageFor(verdict, messages)}`);
  }
  return { changed, sentence: results.join('; ') || 'there are no remediators' };
}

/** Undefined if the remediator was deleted. */
async function applyToRemediator(
  access: ClusterAccess,
  remediator: RemediatorRef,
  evaluate: Evaluate,
): Promise<PauseDecision | undefined> {
  const path = pathOf(remediator);
  return await retryOnConflict(access, async (api) => {
    const object = await readUnlessGone(api, path);
    if (object === undefined) return undefined;
    const verdict = await evaluate(remediator.kind, object);
    if (verdict.is !== 'open') return verdict;
    const wasApplied = async () =>
      (await evaluate(remediator.kind, await readUnlessGone(api, path))).is === 'so';
    await patchOnce(api, path, verdict.patch, wasApplied);
    return verdict;
  });
}

function messageFor(verdict: PauseDecision | undefined, { done, so, theirs }: Messages): string {
  if (!verdict) return 'gone';
  if (verdict.is === 'theirs') return theirs(verdict.by);
  if (verdict.is === 'busy')
    return `left active: it has started remediating ${verdict.with.join(', ')} and can cancel that only while active`;
  return verdict.is === 'open' ? done : so;
}

function pathOf({ kind, namespace, name }: RemediatorRef): string {
  const object = encodeURIComponent(name);
  if (kind === 'NodeHealthCheck') return `/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks/${object}`;
  if (namespace === '') throw failure('PreconditionFailed', `${kind} ${name} has no namespace`);
  return `/apis/machine.openshift.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/machinehealthchecks/${object}`;
}

export function createRemediatorActivities(registry: ClusterRegistry) {
  const onCluster = bindToCluster(registry);
  return {
    pauseRemediators: onCluster((session, { cluster, pins: params }: PauseInput) =>
      pauseRemediators(
        session,
        params,
        async (run) =>
          session.cluster.session?.hasRunEnded?.(run) === true || (await isRecoveryOver(cluster, run)),
      ),
    ),
    resumeRemediators: onCluster((session, { pins: params }: PauseInput) =>
      resumeRemediators(session, params),
    ),
  };
}
