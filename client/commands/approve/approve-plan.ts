import { defaultReason } from '../../../domain/approvals/approval.ts';
import { riskOf } from '../../../domain/run/plan.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { confirmPlan } from '../../approvals/confirm-plan.ts';
import type { StatementOptions } from '../../approvals/options.ts';
import { approvalMessage, notWaitingForApproval, sendMessage, sendTo } from '../../approvals/send-message.ts';
import { requireSigningKey } from '../../approvals/signing-key.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { renderDangerousSteps, renderPlanOf } from '../../render/run/plan.ts';
import { renderEnd } from '../../render/run/run.ts';
import type { View } from '../../render/view.ts';
import { requireOpenRun } from '../../runs/find-run.ts';
import { runExitCode } from '../../runs/run-outcome.ts';
import { viewOf } from '../../runs/run-view.ts';
import { watchRun } from '../../runs/watch-run.ts';
import { printNote, printResult } from '../../terminal/output.ts';
import { claimedName } from '../../user-name.ts';

export interface ApproveOptions extends StatementOptions {
  digest?: string;
  wait?: boolean;
  timeout?: number;
}

const approval = approvalMessage('approve');

export async function approvePlan(
  context: Context,
  cluster: string,
  options: ApproveOptions,
): Promise<ExitCode> {
  // With `--from` the plan is unavailable, so only sign the copied JSON for pasting into the Web UI.
  if (options.from !== undefined) return sendMessage(context, cluster, approval, options);
  const gateway = await connectFor(context, cluster);
  const { run, state } = await requireOpenRun(gateway, cluster);
  const { plan, digest, phase } = state;
  if (phase !== 'waiting-for-approval' || !plan || !digest) throw notWaitingForApproval(state);
  if (options.digest === undefined)
    await showPlan(context, state, viewOf(context, gateway, run), options.key);
  const by = state.approvals === 'signed' ? options.by : claimedName(context, options.by);
  await confirmPlan(context, { cluster, risk: riskOf(plan), digest, quoted: options.digest, by });
  const reason = options.reason ?? defaultReason(digest);
  const sent = await sendTo(context, { gateway, run, state }, approval, { ...options, reason });
  if (!sent) return exitCodes.done;
  if (!options.wait) {
    printNote(context, `Run \`cpr watch ${cluster}\` to follow the recovery.`);
    return exitCodes.done;
  }
  const last = await watchRun(context, gateway, run, { from: state, timeoutMs: options.timeout });
  await printResult(context, { data: last, text: () => renderEnd(last, viewOf(context, gateway, run)) });
  return runExitCode(last);
}

/** Prints the plan even with `-o json`, because the approver must see it before confirming. */
async function showPlan(
  context: Context,
  state: RunState,
  view: View,
  key: string | undefined,
): Promise<void> {
  if (state.approvals === 'signed' && context.io.interactive) await requireSigningKey(context, key);
  if (view.wide) context.io.err(`${renderPlanOf(state, view)}\n\n`);
  context.io.err(`${renderDangerousSteps(state, view)}\n\n`);
}
