import { type ActivityOptions, ApplicationFailure, patched, sleep } from '@temporalio/workflow';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { RunbookContext } from '../../domain/run/context.ts';
import { describeLeftSnapshot } from '../../domain/run/restore-choices.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import type { QuorumContext } from '../../domain/runbooks/etcd-quorum-restore/context.ts';
import type { QuorumDecision } from '../../domain/runbooks/etcd-quorum-restore/decide.ts';
import { highestRevision } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import {
  guardWorkflowId,
  joiningLater,
  type QuorumPlan,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { listOf } from '../../domain/text.ts';
import { postpone } from '../engine/execute/point-of-no-return.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import { type Ending, logEvent, now, type Run, setPolicy } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { withOverride } from '../overrides/override.ts';
import { clusterActivities, decisionOf, labelled } from '../temporal/activities.ts';
import { describeFailure } from '../temporal/failures.ts';
import { startDetached } from '../temporal/start-detached.ts';

/** Maximum duration of the temporary override. */
const holdMs = 5 * 60_000;

/** Restores a lost etcd quorum with the method that loses the least data. Requires two approvals by default. */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdQuorumRestore,
    observe: createQuorumObserver(),
    // Longer than any wait that the inventory can configure for the decision.
    pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    context: quorumContext,
    cleanUp: discardStagedSnapshot,
  });
}

/** The run removes the file, because the command that sent it exits long before an approval or an expiry. */
async function discardStagedSnapshot(run: Run, ending: Ending): Promise<Ending> {
  const { cluster, node, staged } = run.request;
  if (!staged || staged.expected || node === undefined || !patched('discard-staged-snapshot')) return ending;
  try {
    await clusterActivities(cluster).change.discardStagedSnapshot.executeWithOptions(
      // An unreachable master must not hold up the next recovery.
      { ...labelled(`Remove the decrypted snapshot from ${node}`), scheduleToCloseTimeout: '1m' },
      [{ cluster, node, id: staged.id }],
    );
    logEvent(run, `Removed the decrypted snapshot from ${node}.`);
    return ending;
  } catch (error) {
    const left = describeLeftSnapshot(node, staged.id, describeFailure(error).message);
    return { ...ending, handOver: `${left} ${ending.handOver ?? ''}`.trim() };
  }
}

/** Queries only the masters, because the standard observation would wait for an API that is down. */
export function createQuorumObserver(): (run: Run) => Promise<Verdict> {
  let first: { at: string; revision: number } | undefined;
  return async (run) => {
    const { request, runId } = run;
    const { cluster } = request;
    const { observe } = clusterActivities(cluster);
    const snapshot = request.restore?.snapshot;
    const [{ policy, etcd: etcdPolicy, scripts }, observation] = await Promise.all([
      observe.readPolicy.executeWithOptions(labelled('Read the policy'), [{ cluster }]),
      observe.surveyEtcd.executeWithOptions(labelled(`Inspect the remaining etcd data on ${cluster}`), [
        { cluster, ...(snapshot && { snapshot }) },
      ]),
    ]);
    setPolicy(run, policy);
    const revision = highestRevision(observation);
    // A write since the first observation means that there was quorum in between.
    if (!first || revision > first.revision || observation.apiReads) first = { at: observation.at, revision };
    const input: QuorumDecision = {
      observation,
      request,
      policy,
      etcdPolicy,
      runId,
      scripts,
      firstSeen: first.at,
      now: now(),
    };
    return await decisionOf(etcdQuorumRestore, labelled('Decide'), input);
  };
}

/** The EtcdQuorumRestore-specific part of the step context. */
export function quorumContext(
  run: Run,
  plan: QuorumPlan,
): (label: ActivityOptions) => RunbookContext<QuorumContext> {
  const memory = {};
  return ({ summary = '' }) => ({
    memory,
    startOldMemberGuard: () => startOldMemberGuard(plan),
    bringRevision: () => ensureNewRevision(run, plan, summary),
  });
}

async function startOldMemberGuard({ cluster, pins }: QuorumPlan): Promise<ActivityResult> {
  const id = guardWorkflowId(cluster, pins.runId);
  const pendingMasters = listOf(joiningLater(pins));
  const started = await startDetached('OldMemberGuard', id, { cluster, pins }, [
    `OldMemberGuard ${cluster}: ${pendingMasters}`,
    'When a master that was unreachable during the restore returns, this workflow quarantines its old data and lets it rejoin.',
  ]);
  return { changed: started !== undefined, sentence: `Workflow ${id} is waiting for ${pendingMasters}.` };
}

/** With fewer than three members, the quorum guard is or will soon be on. Its status may date from the snapshot. */
async function ensureNewRevision(run: Run, { cluster, pins }: QuorumPlan, line: string): Promise<void> {
  const { observe, change } = clusterActivities(cluster);
  const read = () =>
    observe.readEtcdGate.executeWithOptions(labelled(`${line}: read the latest revision`), [{ cluster }]);
  const { latestAvailableRevision: before, because } = await read();
  if (before === 0)
    throw ApplicationFailure.nonRetryable(`could not read etcds/cluster: ${because}`, 'PreconditionFailed');
  const overridden = await withOverride(run, { target: 'etcd-unsafe-override', holdMs }, async () => {
    await change.forceRedeployment.executeWithOptions(labelled(`${line}: request a new revision`), [
      { cluster, pins },
    ]);
    while ((await read()).latestAvailableRevision <= before) await sleep('3s');
  });
  if (!overridden.done) throw postpone('stopped while waiting for a revision');
  logEvent(
    run,
    `A revision newer than ${before} was created while the quorum guard was disabled. ${overridden.end.sentence}.`,
  );
}
