import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import type { CleanupPlan } from '../../domain/cleanup/pins.ts';
import type { CleanupStage } from '../../domain/cleanup/stage.ts';
import { putBackLease } from '../../domain/cleanup/steps/lease.ts';
import { resumeRemediators } from '../../domain/cleanup/steps/pauses.ts';
import type { LeaseTargetName } from '../../domain/lease/lease.ts';
import { factOfLease } from '../../domain/lease/left.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { type Plan, planOf } from '../../domain/run/plan.ts';
import { factOfPause, leftPauses } from '../../domain/run/remediators/left.ts';
import type { OwnStage } from '../../domain/run/stage.ts';
import { leaseHands } from '../lease/lease-hands.ts';
import type { Run } from '../run/run.ts';
import { handsOn } from '../temporal/activities.ts';
import { lookForLeftovers } from './look.ts';

/** The Cleanup-specific part of the step context. */
export function cleanupStages(run: Run, whole: Plan): (label: ActivityOptions) => OwnStage<CleanupStage> {
  const plan = planOf<CleanupPlan>('Cleanup', whole);
  const { cluster } = plan;
  return (label) => ({
    restoreLease: (lease) =>
      leaseHands(cluster).brief.restoreLease.executeWithOptions(label, [{ cluster, lease }]),
    provePausesDue: () => provePausesDue(run, label),
    proveClean: async () => {
      const report = await proveClean(run, plan, label);
      run.proofs = [report.sentence];
      return report;
    },
  });
}

/**
 * The run may have waited hours for a decision, and a resumed MachineHealthCheck would reboot a master that failed in
 * the meantime.
 */
async function provePausesDue(run: Run, label: ActivityOptions): Promise<void> {
  const verdict = await lookForLeftovers(run, { about: 'pauses', label });
  if (verdict.kind === 'proceed' || verdict.reason === 'NothingLeft') return;
  const seen = verdict.evidence.map(({ fact }) => fact);
  throw ApplicationFailure.nonRetryable([verdict.because, ...seen].join('; '), 'PreconditionFailed');
}

async function proveClean(run: Run, plan: CleanupPlan, label: ActivityOptions): Promise<ActResult> {
  const skipped = run.state.steps.filter(({ state }) => state === 'skipped').map(({ id }) => id);
  const isDone = (id: string) => plan.steps.some((step) => step.id === id) && !skipped.includes(id);
  const targets = plan.pins.leases.map(({ lease }) => lease.target);
  const proofs = await Promise.all(
    targets
      .filter((target) => isDone(`${putBackLease.id}-${target}`))
      .map((target) => proveFree(plan.cluster, target, label)),
  );
  if (isDone(resumeRemediators.id)) proofs.push(await proveResumed(run, plan, label));
  if (plan.target !== plan.cluster) proofs.push(await proveNodeClean(run, plan, label, skipped));
  const proved = proofs.join('; ');
  return {
    changed: false,
    sentence: proved === '' ? 'All steps were skipped: nothing to verify' : `Verified: ${proved}`,
  };
}

async function proveFree(cluster: string, target: LeaseTargetName, label: ActivityOptions): Promise<string> {
  const reading = await leaseHands(cluster).brief.readLease.executeWithOptions(label, [{ cluster, target }]);
  if (reading.state === 'free') return `${target} is not set, and no temporary override is recorded`;
  const seen = reading.state === 'held' ? [factOfLease(reading.lease)] : reading.evidence;
  throw notProved(`${target} was restored`, seen);
}

async function proveResumed(
  run: Run,
  { cluster, pins: { pauses = [] } }: CleanupPlan,
  label: ActivityOptions,
): Promise<string> {
  const { platform } = await handsOn(cluster).observe.observeControlPlane.executeWithOptions(label, [
    { cluster },
  ]);
  const { remediators } = platform;
  const left = remediators.known ? leftPauses(remediators.value, [run.runId]) : [];
  const still = left.filter(({ runs }) => pauses.some((one) => one.runs.some((id) => runs.includes(id))));
  if (remediators.known && still.length === 0)
    return 'no remediator in the plan is still paused by a finished run';
  throw notProved(
    'the paused remediators were resumed',
    remediators.known ? still.map(factOfPause) : [remediators.why],
  );
}

async function proveNodeClean(
  run: Run,
  { target: node }: CleanupPlan,
  label: ActivityOptions,
  skipped: string[],
): Promise<string> {
  const verdict = await lookForLeftovers(run, { about: 'node', node, label });
  if (verdict.kind === 'refuse' && verdict.reason === 'NothingLeft')
    return [`no leftovers remain on ${node}`, ...verdict.evidence.map(({ fact }) => fact)].join('; ');
  const left =
    verdict.kind === 'proceed' ? verdict.plan.steps.filter(({ id }) => id !== 'verify') : undefined;
  if (left?.every(({ id }) => skipped.includes(id)))
    return `no leftovers remain on ${node} except for skipped steps`;
  throw notProved(`${node} is clean`, left?.map(({ sentence }) => sentence) ?? [verdict.because]);
}

function notProved(claim: string, seen: string[]): ApplicationFailure {
  return ApplicationFailure.nonRetryable(
    [`could not verify that ${claim}`, ...seen].join('; '),
    'NotYetHealthy',
  );
}
