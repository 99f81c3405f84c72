import type { ApprovalResponse } from '../../domain/approvals/approval.ts';
import type { Statement } from '../../domain/approvals/signed-fields.ts';
import type { Intent } from '../../domain/approvals/statement.ts';
import type { RunState } from '../../domain/run/run.ts';
import type { ApprovalResult } from '../../workflows/messages.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { failure } from '../failure.ts';
import type { Gateway, RunRef } from '../gateway.ts';
import { requireKnown } from '../inventory/require-known.ts';
import { renderPauseStatus } from '../render/pause.ts';
import { joinNonEmpty } from '../render/text.ts';
import { requireOpenRun } from '../runs/find-run.ts';
import { viewOf } from '../runs/run-view.ts';
import { printResult } from '../terminal/output.ts';
import type { StatementOptions } from './options.ts';

/** A message from a user to a run: an approval response, or a command such as abort. */
export interface Message<Sent> {
  intent: Intent;
  /** The name of the field that contains the message in the `-o json` output. */
  name: string;
  /** Throws if the run is not waiting for this message. */
  check?: (state: RunState) => void;
  send: (gateway: Gateway, run: RunRef, message: Sent) => Promise<string | ApprovalResult>;
}

export function approvalMessage(decision: ApprovalResponse['decision']): Message<ApprovalResponse> {
  return {
    intent: { kind: 'vote', decision },
    name: 'vote',
    check: (state) => {
      if (!state.gate) throw notWaitingForApproval(state);
    },
    send: (gateway, run, response) => gateway.respond(run, response),
  };
}

export function notWaitingForApproval({ cluster, phase }: RunState): Error {
  return failure('NoGateOpen', {
    what: `The recovery of ${cluster} is not waiting for approval (phase: ${phase}).`,
    next: `Run \`cpr watch ${cluster}\` to follow it.`,
  });
}

/** Sends a message to the cluster's open run. With `--from`, only signs JSON copied from the Web UI. */
export async function sendMessage<Sent>(
  context: Context,
  cluster: string,
  message: Message<Sent>,
  options: StatementOptions,
): Promise<ExitCode> {
  await requireKnown(context, cluster);
  if (options.from === undefined) {
    const gateway = await context.connect();
    await sendTo(context, { gateway, ...(await requireOpenRun(gateway, cluster)) }, message, options);
  } else {
    const { signCopied } = await import('./sign-copied.ts');
    await signCopied(context, cluster, message.intent, options);
  }
  return exitCodes.done;
}

/** Signs the message if required, sends it and prints the response. With `--print`, sends nothing and returns false. */
export async function sendTo<Sent>(
  context: Context,
  { gateway, run, state }: { gateway: Gateway; run: RunRef; state: RunState },
  { intent, name, check, send }: Message<Sent>,
  options: StatementOptions,
): Promise<boolean> {
  // It loads every runbook, which `cpr --help` must not wait for.
  const { buildStatement, printForPasting } = await import('./statement.ts');
  check?.(state);
  const statement = await buildStatement(context, state, intent, options);
  if (options.print) {
    printForPasting(context, statement);
    return false;
  }
  const answer = await send(gateway, run, statement as Statement & Sent);
  const pause = await pauseThatDelays(gateway, run, intent);
  const paused = pause ? renderPauseStatus(run.cluster, pause, viewOf(context)) : '';
  const text = () => joinNonEmpty([typeof answer === 'string' ? answer : answer.sentence, paused], '\n\n');
  await printResult(context, { data: { [name]: statement, answer, ...(pause && { brake: pause }) }, text });
  return true;
}

/**
 * Returns the pause, if any, that delays the effect of the message. A pause delays steps and rollbacks, but
 * not the end of a run. Errors are ignored, because the run has already accepted the message.
 */
async function pauseThatDelays(gateway: Gateway, { cluster }: RunRef, intent: Intent) {
  if (intent.kind === 'supersede' || (intent.kind === 'vote' && intent.decision !== 'approve'))
    return undefined;
  const pauseReading = await gateway.pauses.read(cluster).catch(() => undefined);
  return pauseReading?.state === 'off' ? undefined : pauseReading;
}
