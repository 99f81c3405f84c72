import { join } from 'node:path';
import { missingApprovals } from '../../../domain/approvals/approval.ts';
import { mayHaveMadeChanges } from '../../../domain/run/outcome/run-effects.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { replaceFile } from '../../../lib/atomic-file.ts';
import type { RunRef } from '../../gateway.ts';
import { renderEnd, renderProgress } from '../../render/run/run.ts';
import { viewOf } from '../../runs/run-view.ts';
import { watchRun } from '../../runs/watch-run.ts';
import { printNote } from '../../terminal/output.ts';
import { decideOnPlan, decideOnStep, resolveInterruption } from './decisions.ts';
import type { Engine } from './engine.ts';
import { hasFaultEnded, type Rescue, show } from './rescue-context.ts';

/**
 * Follows a run, and asks the user to approve its plan and to decide on failed steps. Returns when the run
 * ends, or when it needs an answer that is not available.
 */
export async function followRun(rescue: Rescue, engine: Engine, run: RunRef): Promise<RunState> {
  const { context, advice, options } = rescue;
  let latest: RunState | undefined;
  const watched = {
    ...engine.gateway,
    state: async () => (latest = advice.inData(await engine.gateway.state(run))),
  };
  let answered: RunState | undefined;
  const needsAnswer = ({ phase, gate, blocked }: RunState) =>
    (phase === 'waiting-for-approval' && gate !== undefined && missingApprovals(gate) > 0) ||
    (blocked !== undefined && blocked.nonce !== answered?.blocked?.nonce);
  await resolveInterruption(rescue, engine, run);
  engine.allowChanges();
  for (;;) {
    const state = await watchRun(context, watched, run, { from: answered, until: needsAnswer }).catch(
      (error: unknown) => {
        // The live display is erased, but the person needs to know where the repair stopped.
        if (latest && mayHaveMadeChanges(latest))
          printNote(context, `${renderProgress(latest, viewOf(context))}\n`);
        throw error;
      },
    );
    if (state.outcome) {
      // These options applied to this run. Remove them even if it did not use them, so that they cannot apply
      // to the next run.
      delete options.digest;
      delete options.resolve;
      return finish(rescue, engine, run);
    }
    const decide = state.blocked ? decideOnStep : decideOnPlan;
    if (!(await decide(rescue, engine, run, state))) {
      rescue.runs.push({ state: await engine.gateway.state(run) });
      return state;
    }
    answered = state;
  }
}

async function finish(rescue: Rescue, { gateway }: Engine, run: RunRef): Promise<RunState> {
  const { context, advice } = rescue;
  const { state, report } = await gateway.result(run);
  const reportFile = join(rescue.state.directory, `${run.runId.slice(-8)}.md`);
  await replaceFile(reportFile, advice.inText(report), { mode: 0o600 });
  await rescue.state.update({ isRepairing: false, planned: undefined });
  rescue.runs.push({ state, reportFile });
  if (mayHaveMadeChanges(state)) rescue.diagnosis = undefined;
  if (hasFaultEnded(rescue)) show(rescue, `${state.runbook} found nothing left to repair. Diagnosing again.`);
  else show(rescue, renderEnd(advice.inData(state), { ...viewOf(context), hidesReport: true }));
  return state;
}
