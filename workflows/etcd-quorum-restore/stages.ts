import { type ActivityOptions, ApplicationFailure, sleep } from '@temporalio/workflow';
import {
  guardWorkflowId,
  joiningLater,
  type QuorumPlan,
} from '../../domain/etcd-quorum-restore/plan/pins.ts';
import type { QuorumStage } from '../../domain/etcd-quorum-restore/stage.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { type Plan, planOf } from '../../domain/run/plan.ts';
import { listOf } from '../../domain/text.ts';
import { underLease } from '../lease/lease.ts';
import { postpone } from '../run/act/beyond-return.ts';
import { type Run, tell } from '../run/run.ts';
import { handsOn, labelled } from '../temporal/activities.ts';
import { startBeside } from '../temporal/start-beside.ts';

/** Maximum duration of the temporary override. */
const holdMs = 5 * 60_000;

/** The EtcdQuorumRestore-specific part of the step context. */
export function quorumStages(
  run: Run,
  whole: Plan,
): (label: ActivityOptions) => Pick<QuorumStage, 'postGuard' | 'bringRevision'> {
  const plan = planOf<QuorumPlan>('EtcdQuorumRestore', whole);
  return ({ summary = '' }) => ({
    postGuard: () => postGuard(plan),
    bringRevision: () => bringRevision(run, plan, summary),
  });
}

async function postGuard({ cluster, pins }: QuorumPlan): Promise<ActResult> {
  const id = guardWorkflowId(cluster, pins.runId);
  const silent = listOf(joiningLater(pins));
  const started = await startBeside('OldMemberGuard', id, { cluster, pins }, [
    `OldMemberGuard ${cluster}: ${silent}`,
    'When a master that was unreachable during the restore returns, this workflow quarantines its old data and lets it rejoin.',
  ]);
  return { changed: started !== undefined, sentence: `Workflow ${id} is waiting for ${silent}.` };
}

/** With fewer than three members, the quorum guard is or will soon be on. Its status may date from the snapshot. */
async function bringRevision(run: Run, { cluster, pins }: QuorumPlan, line: string): Promise<void> {
  const { etcd, act } = handsOn(cluster);
  const read = () =>
    etcd.readEtcdGate.executeWithOptions(labelled(`${line}: read the latest revision`), [{ cluster }]);
  const { latestAvailableRevision: before, because } = await read();
  if (before === 0)
    throw ApplicationFailure.nonRetryable(`could not read etcds/cluster: ${because}`, 'PreconditionFailed');
  const leased = await underLease(run, { target: 'etcd-unsafe-override', holdMs }, async () => {
    await act.forceRedeployment.executeWithOptions(labelled(`${line}: request a new revision`), [
      { cluster, pins },
    ]);
    while ((await read()).latestAvailableRevision <= before) await sleep('3s');
  });
  if (!leased.done) throw postpone('stopped while waiting for a revision');
  tell(
    run,
    `A revision newer than ${before} was created while the quorum guard was disabled. ${leased.end.sentence}.`,
  );
}
