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

/** Shows the plan, and approves it if the person or `--digest` does. Returns false if there is nobody to ask. */
export async function decideOnPlan(
  rescue: Rescue,
  engine: Engine,
  run: RunRef,
  state: RunState,
): Promise<boolean> {
  const { context, options, state: stored } = rescue;
  const { plan, digest = '', cluster } = state;
  // An earlier approval did not reach the run, or its plan has changed.
  if (!mayHaveMadeChanges(state)) await stored.update({ isRepairing: false });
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
  printNote(
    context,
    `\n${wrap('Approved. Keep this machine awake. If the command is interrupted, run it again: until then, nothing is finished or reverted.')}\n`,
  );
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
  // Recorded first, so that a crash can never leave a running repair that the next command does not know about.
  await stored.update({
    approved: [...new Set([...approved, run.runId])],
    isRepairing: true,
    isWatching: true,
  });
  try {
    await engine.lock.renew();
    await engine.gateway.respond(run, response);
  } catch (error) {
    // After any other error, the approval may have arrived.
    if (error instanceof RescueError || isFailure(error, 'RefusedByRun', 'NoRecovery'))
      await stored.update({ isRepairing });
    throw error;
  }
}

/** Shows a failed step, and sends the person's or `--resolve`'s decision. Returns false if there is none. */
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
  const text = renderRun(state, viewOf(context));
  // A second command would be refused while this one waits for the answer.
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

/** If no step has failed, `--resolve abort` aborts the repair. `skip` must not apply to a failure that nobody has seen. */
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

/** Nobody is asked about something that went to a file, or that `-o json` hides. */
function showBeforePrompt(rescue: Rescue, willAsk: boolean, text: string): void {
  const { context, advice } = rescue;
  show(rescue, text);
  if (willAsk && !(isText(context) && context.io.terminalOut)) context.io.err(`${advice.inText(text)}\n\n`);
}

/** The key belongs to this command and not to the person, so there is no statement to review and no prompt. */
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
