import type { Context } from '../../context.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { renderNoWorker } from '../../render/no-worker.ts';
import { renderEnd, renderRun } from '../../render/run/run.ts';
import { requireRun, stateOf } from '../../runs/find-run.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { viewOf } from '../../runs/run-view.ts';
import { watchRun } from '../../runs/watch-run.ts';
import { isText, printItem, printNote, printResult } from '../../terminal/output.ts';

export async function watchRecovery(context: Context, cluster: string): Promise<ExitCode> {
  const gateway = await connectFor(context, cluster);
  const run = await requireRun(gateway, cluster);
  const state = await stateOf(gateway, run);
  const view = () => viewOf(context, gateway, run);
  const isWaitingForApproval = state.phase === 'waiting-for-approval';
  // A terminal shows running steps live instead.
  if (state.outcome || (isText(context) && (isWaitingForApproval || !context.io.live)))
    await printItem(context, { data: state, text: () => renderRun(state, view()) });
  if (state.outcome) {
    const warning = renderNoWorker(await gateway.missingWorkers([cluster]), view().style);
    if (warning !== '') printNote(context, `\n${warning}`);
    return runExitCode(state);
  }
  const from = isText(context) ? state : undefined;
  const last = await watchRun(context, gateway, run, { from, stream: true });
  if (isText(context)) await printResult(context, { data: last, text: () => renderEnd(last, view()) });
  return runExitCode(last);
}
