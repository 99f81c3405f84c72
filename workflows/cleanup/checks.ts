import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import { describeOverride } from '../../domain/overrides/leftovers.ts';
import { type OverrideTargetName, watchdogId } from '../../domain/overrides/override.ts';
import { type ActivityResult, verifiedResult } from '../../domain/run/activities.ts';
import { describePause, findLeftoverPauses } from '../../domain/run/remediators.ts';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { CleanupPlan } from '../../domain/runbooks/cleanup/parameters.ts';
import { cleanup } from '../../domain/runbooks/cleanup/runbook.ts';
import { observerOf } from '../engine/observe/observe-run.ts';
import { type Observer, readSettings } from '../engine/observe/observer.ts';
import type { StepContext } from '../engine/procedure.ts';
import type { Run } from '../engine/run.ts';
import { clusterActivities, labelled } from '../temporal/activities.ts';
import { overrideActivities } from '../temporal/override-activities.ts';

/** Limits an observation to one kind of leftover. `label` identifies the requesting step. */
type ObservationScope = { label: string } & ({ about: 'node'; node: string } | { about: 'pauses' });

export function observeLeftovers(observer: Observer): Promise<Verdict> {
  return observeIn(observer);
}

async function observeIn(observer: Observer, scope?: ObservationScope): Promise<Verdict> {
  const { runId, reads } = observer;
  const { cluster } = observer.request;
  const [settings, history, observation] = await Promise.all([
    readSettings(observer),
    observer.recoveryHistory({ workflowId: recoveryWorkflowId(cluster), watchdog: watchdogId(cluster) }),
    reads.observeControlPlane({ cluster }, { note: scope?.label ?? `Observe ${cluster}` }),
  ]);
  observer.record(settings, observation.api);
  const { policy, scripts } = settings;
  const request = scope?.about === 'node' ? { ...observer.request, node: scope.node } : observer.request;
  const open = history.open ? [history.open.runId] : [];
  const { leaseWatched } = history;
  const about = scope && { about: scope.about };
  return await observer.decide(cleanup, {
    observation,
    request,
    policy,
    runId,
    scripts,
    open,
    leaseWatched,
    now: observer.now(),
    ...about,
  });
}

/**
 * The run may have waited hours for a decision, and a resumed MachineHealthCheck would reboot a master that failed in
 * the meantime.
 */
export async function recheckSafeToResume({ run, label }: StepContext): Promise<void> {
  const verdict = await observeIn(observerOf(run), { about: 'pauses', label });
  if (verdict.kind === 'proceed' || verdict.reason === 'NothingLeft') return;
  const seen = verdict.evidence.map(({ fact }) => fact);
  throw ApplicationFailure.nonRetryable([verdict.because, ...seen].join('; '), 'PreconditionFailed');
}

export async function verifyClean(
  { run, label: summary }: StepContext,
  plan: CleanupPlan,
): Promise<ActivityResult> {
  const label = labelled(summary);
  const skipped = run.state.steps.filter(({ state }) => state === 'skipped').map(({ id }) => id);
  const isDone = (id: string) => plan.steps.some((step) => step.id === id) && !skipped.includes(id);
  const targets = plan.pins.leases.map(({ lease }) => lease.target);
  const postconditions = await Promise.all(
    targets
      .filter((target) => isDone(`lease-${target}`))
      .map((target) => verifyOverrideReverted(plan.cluster, target, label)),
  );
  if (isDone('resume-remediators')) postconditions.push(await verifyResumed(run, plan, label));
  if (plan.target !== plan.cluster) postconditions.push(await verifyNodeClean(run, plan, summary, skipped));
  const sentence =
    postconditions.length === 0
      ? 'All steps were skipped: nothing to verify'
      : verifiedResult(postconditions).sentence;
  return { changed: false, sentence, proofs: [sentence] };
}

async function verifyOverrideReverted(
  cluster: string,
  target: OverrideTargetName,
  label: ActivityOptions,
): Promise<string> {
  const reading = await overrideActivities(cluster).brief.readLease.executeWithOptions(label, [
    { cluster, target },
  ]);
  if (reading.state === 'free') return `${target} is not set, and no temporary override is recorded`;
  const seen = reading.state === 'held' ? [describeOverride(reading.lease)] : reading.evidence;
  throw verificationFailure(`${target} was restored`, seen);
}

async function verifyResumed(
  run: Run,
  { cluster, pins: { pauses = [] } }: CleanupPlan,
  label: ActivityOptions,
): Promise<string> {
  const { platform } = await clusterActivities(cluster).observe.observeControlPlane.executeWithOptions(
    label,
    [{ cluster }],
  );
  const { remediators } = platform;
  const left = remediators.known ? findLeftoverPauses(remediators.value, [run.runId]) : [];
  const still = left.filter(({ runs }) => pauses.some((one) => one.runs.some((id) => runs.includes(id))));
  if (remediators.known && still.length === 0)
    return 'no remediator in the plan is still paused by a finished run';
  throw verificationFailure(
    'the paused remediators were resumed',
    remediators.known ? still.map(describePause) : [remediators.why],
  );
}

async function verifyNodeClean(
  run: Run,
  { target: node }: CleanupPlan,
  label: string,
  skipped: string[],
): Promise<string> {
  const verdict = await observeIn(observerOf(run), { about: 'node', node, label });
  if (verdict.kind === 'refuse' && verdict.reason === 'NothingLeft')
    return [`no leftovers remain on ${node}`, ...verdict.evidence.map(({ fact }) => fact)].join('; ');
  const left =
    verdict.kind === 'proceed' ? verdict.plan.steps.filter(({ id }) => id !== 'verify') : undefined;
  if (left?.every(({ id }) => skipped.includes(id)))
    return `no leftovers remain on ${node} except for skipped steps`;
  throw verificationFailure(`${node} is clean`, left?.map(({ sentence }) => sentence) ?? [verdict.because]);
}

function verificationFailure(claim: string, seen: string[]): ApplicationFailure {
  return ApplicationFailure.nonRetryable(
    [`could not verify that ${claim}`, ...seen].join('; '),
    'NotYetHealthy',
  );
}
