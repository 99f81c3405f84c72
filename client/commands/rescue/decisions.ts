import { type ApprovalResponse, defaultReason } from '../../../domain/approvals/approval.ts';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import type { Intent } from '../../../domain/approvals/statement.ts';
import { mayHaveMadeChanges } from '../../../domain/run/outcome/run-effects.ts';
import { riskOf } from '../../../domain/run/plan.ts';
import type { AbortRequest, ResolveAction, ResolveStep, RunState } from '../../../domain/run/run.ts';
import { confirmPlan } from '../../approvals/confirm-plan.ts';
import { buildStatement, SHORT_EXPIRY_MS } from '../../approvals/statement.ts';
import type { Context } from '../../context.ts';
import { failure, isFailure } from '../../failure.ts';
import type { RunRef } from '../../gateway.ts';
import { renderDrift, renderIrreversible, renderPlanOf } from '../../render/run/plan.ts';
import { renderRun } from '../../render/run/run.ts';
import { joinNonEmpty, wrap } from '../../render/text.ts';
import { RescueError } from '../../rescue/error.ts';
import { viewOf } from '../../runs/run-view.ts';
import { isText, printNote } from '../../terminal/output.ts';
import type { Engine } from './engine.ts';
import { type Rescue, show } from './rescue-context.ts';

/**
 * Shows the plan, and approves it if the user confirms or `--digest` matches. Returns false if there is no
 * `--digest` and the user cannot be asked, or if this is a dry run.
 */
export async function decideOnPlan(
  rescue: Rescue,
  engine: Engine,
  run: RunRef,
  state: RunState,
): Promise<boolean> {
  const { context, options, state: stored } = rescue;
  const { plan, digest = '', cluster } = state;
  // The run has changed nothing, so no repair is in progress. The state may still record one if an earlier
  // approval did not reach the run, or if the plan has changed since. A request that continues the run is
  // different: the run cannot plan again, so the next command must resume it.
  if (!mayHaveMadeChanges(state) && !state.gate?.continuesRun) await stored.update({ isRepairing: false });
  const view = viewOf(context);
  const details = view.wide ? '' : renderIrreversible(state, view);
  const { digest: quoted, dryRun } = options;
  const willAsk = !dryRun && quoted === undefined && context.io.interactive;
  showBeforePrompt(
    rescue,
    willAsk,
    joinNonEmpty([renderPlanOf(state, view), details, renderDrift(state, view).join('\n').trim()], '\n\n'),
  );
  if (!willAsk && quoted === undefined) return false;
  delete options.digest;
  await confirmPlan(context, { cluster, risk: plan && riskOf(plan), digest, quoted, showsName: true });
  await approve(rescue, engine, run, state);
  const note =
    'Approved. Keep this machine awake. If the command is interrupted, run it again: until then, nothing is finished or reverted.';
  printNote(context, `\n${wrap(note)}\n`);
  return true;
}

async function approve(
  { context, state: stored }: Rescue,
  engine: Engine,
  run: RunRef,
  state: RunState,
): Promise<void> {
  const intent = { kind: 'vote', decision: 'approve' } as const;
  const response = await sign<ApprovalResponse>(context, engine, state, [
    intent,
    defaultReason(state.digest ?? ''),
  ]);
  const { approved, isRepairing } = stored.record;
  // Record the repair before sending the approval, so that the next command knows about it even after a
  // crash.
  await stored.update({
    approved: [...new Set([...approved, run.runId])],
    isRepairing: true,
    isWatching: true,
  });
  try {
    await engine.lock.renew();
    await engine.gateway.respond(run, response);
  } catch (error) {
    // Restore the state only if the approval certainly did not take effect. After any other error, the run
    // may have received it.
    if (error instanceof RescueError || isFailure(error, 'RefusedByRun', 'NoRecovery'))
      await stored.update({ isRepairing });
    throw error;
  }
}

/**
 * Shows a failed step, and sends the decision from `--resolve` or from a prompt. Returns false if there is no
 * decision.
 */
export async function decideOnStep(
  rescue: Rescue,
  engine: Engine,
  run: RunRef,
  state: RunState,
): Promise<boolean> {
  const { context, options } = rescue;
  const { io } = context;
  const choices = state.blocked?.choices ?? [];
  const given = options.resolve;
  delete options.resolve;
  const text = renderRun(state, { ...viewOf(context), hidesDiagnose: !rescue.advice.canDiagnose });
  // At a prompt, show the choices without their commands. A second command would be refused while this one
  // waits for the answer.
  showBeforePrompt(rescue, io.interactive, io.interactive ? text.replaceAll(/cpr resolve \S+ /g, '') : text);
  let action = choices.find((choice) => choice === given);
  if (given !== undefined && !action)
    throw failure('BadUsage', {
      what: `This step does not allow --resolve ${given}.`,
      next: `Use ${choices.join(' or ')}.`,
    });
  action ??= io.interactive ? await askForAction(context, choices) : undefined;
  if (!action) return false;
  const intent = { kind: 'resolveStep', action } as const;
  await engine.gateway.resolve(
    run,
    await sign<ResolveStep>(context, engine, state, [intent, 'decided in cpr rescue']),
  );
  return true;
}

async function askForAction({ io }: Context, choices: ResolveAction[]): Promise<ResolveAction | undefined> {
  for (;;) {
    const answer =
      (await io.ask(`Type ${choices.join(', ')} or quit: `, io.signal))?.trim().toLowerCase() ?? 'quit';
    const action = choices.find((choice) => choice === answer);
    if (action || answer === 'quit') return action;
  }
}

/**
 * Handles `--resolve` for a run that has no failed step. `abort` aborts the repair. `skip` is discarded, so
 * that it cannot apply to a later failure that the user has not seen.
 */
export async function resolveInterruption(
  { context, options }: Rescue,
  engine: Engine,
  run: RunRef,
): Promise<void> {
  const { resolve } = options;
  if (resolve !== 'abort' && resolve !== 'skip') return;
  const state = await engine.gateway.state(run);
  if (state.blocked || state.outcome) return;
  delete options.resolve;
  if (resolve === 'skip') return printNote(context, 'Ignoring --resolve skip: no step has failed.');
  const request = await sign<AbortRequest>(context, engine, state, [
    { kind: 'abort' },
    'decided in cpr rescue',
  ]);
  printNote(context, wrap(await engine.gateway.abort(run, request)));
}

/**
 * Shows the text that a prompt refers to. If stdout is redirected or the format is not text, also prints it
 * to stderr, so that the user sees what the question is about.
 */
function showBeforePrompt(rescue: Rescue, willAsk: boolean, text: string): void {
  const { context, advice } = rescue;
  show(rescue, text);
  if (willAsk && !(isText(context) && context.io.terminalOut)) context.io.err(`${advice.inText(text)}\n\n`);
}

/**
 * Signs a message without showing it or prompting, because the key belongs to this command, not to the user.
 */
async function sign<Message>(
  context: Context,
  { signer }: Engine,
  state: RunState,
  [intent, reason]: [Intent, string],
) {
  const silent = { ...context, io: { ...context.io, interactive: false, err: () => {} } };
  const options = { ...signer, reason, expires: SHORT_EXPIRY_MS };
  // The intent determines the statement's fields.
  return (await buildStatement(silent, state, intent, options)) as Statement & Message;
}
