import { mayHaveMadeChanges } from '../run/outcome/run-effects.ts';
import {
  type AbortRequest,
  type BlockedStep,
  isAbortable,
  type ResolveAction,
  type ResolveStep,
  type RunState,
} from '../run/run.ts';
import { runbookNamed } from '../runbooks/index.ts';
import { excerpt } from '../text.ts';
import { fieldsOf, pasteable, textOf, type Validation } from './input.ts';
import type { CommandRefusal } from './refusals.ts';
import { blanks, howToSign, type Refused, signatureBlank, statementRefusal } from './statement-checks.ts';
import { type Intent, statementFor, subjectOf } from './statement.ts';

type Refusal = Refused<CommandRefusal> | undefined;

/** Any message to a run other than an approval response. */
type Command = Exclude<Intent, { kind: 'vote' }>;

/** An input template for resolving a failed step, with placeholders for the user to fill in. */
export function resolvePayload(blocked: BlockedStep, action: ResolveAction = 'retry'): string {
  const { stepId, since } = blocked;
  return pasteable({ stepId, since, action, by: blanks.by, reason: blanks.reason });
}

/** An input template for an unsigned abort or supersede. */
export const abortPayload = pasteable({ by: blanks.by, reason: blanks.reason });

/** An input template for either mode. If a signature is required, `cpr … --print` fills in the template. */
export function payloadFor(state: RunState, intent: Command): string {
  const { blocked } = state;
  if (!mustSign(state, intent))
    return intent.kind === 'resolveStep' && blocked ? resolvePayload(blocked, intent.action) : abortPayload;
  const statement = statementFor(state, intent, blanks);
  return statement
    ? pasteable({ ...statement, signature: signatureBlank })
    : 'This run is not waiting for this command.';
}

/** In signed mode, only a retry needs no signature, because it repeats an action that is already approved. */
export function mustSign({ approvals }: RunState, intent: Command): boolean {
  return approvals === 'signed' && !(intent.kind === 'resolveStep' && intent.action === 'retry');
}

/** Like `mustSign`, for any message. An approval request keeps the mode in which it was opened. */
export function needsSignature(state: RunState, intent: Intent): boolean {
  return intent.kind === 'vote' ? state.gate?.mode === 'signed' : mustSign(state, intent);
}

/** Advice for when an abort is no longer possible. */
function insteadOfAbort({ runbook, cluster, node = cluster }: RunState): string {
  const why = runbookNamed(runbook)?.abort?.refusal(node);
  return `${why ?? 'The changes cannot be rolled back.'} Let the run finish. If a step is blocked, fix the reported error and retry the step.`;
}

/** Like all validators here, checks everything except the signature and never throws. */
export function validateResolve(
  input: unknown,
  state: RunState,
  now: string,
): Validation<ResolveStep, CommandRefusal> {
  const { blocked } = state;
  if (!blocked)
    return { refused: 'NothingBlocked', sentence: 'No step is blocked.', expected: 'Nothing to resolve.' };
  const fields = fieldsOf(input);
  const action = (['retry', 'skip', 'abort'] as const).find((known) => known === fields?.action);
  const intent = { kind: 'resolveStep', action: action ?? 'retry' } as const;
  const result = validateCommand(fields, state, intent, now, () => resolveRefusal(fields, action, blocked));
  if ('refused' in result) return result;
  return { counts: { stepId: blocked.stepId, action: intent.action, ...result.counts } };
}

function resolveRefusal(
  fields: Record<string, unknown> | undefined,
  action: ResolveAction | undefined,
  { stepId, since, choices, advice }: BlockedStep,
): Refusal {
  if (textOf(fields?.stepId) !== stepId)
    return ['WrongStep', `The blocked step is ${stepId}, not ${excerpt(fields?.stepId)}.`];
  // A duplicate retry must not apply to the new failure that the first retry may have caused.
  if (fields?.since !== undefined && textOf(fields.since) !== since)
    return [
      'WrongStep',
      `This decision refers to an earlier failure of ${stepId}, which failed again at ${since}. Review the new failure first.`,
    ];
  if (!action)
    return ['UnknownAction', `The action must be ${choices.join(' or ')}, not ${excerpt(fields?.action)}.`];
  if (choices.includes(action)) return undefined;
  if (action === 'skip') return ['NotSkippable', `The plan does not allow skipping ${stepId}. ${advice}`];
  return ['PastPointOfNoReturn', advice];
}

export function validateAbort(
  input: unknown,
  state: RunState,
  now: string,
): Validation<AbortRequest, CommandRefusal> {
  if (state.outcome || state.phase === 'closed') {
    return { refused: 'NothingToAbort', sentence: 'The run has ended.', expected: 'Nothing to abort.' };
  }
  if (!isAbortable(state)) {
    const refusal = { refused: 'PastPointOfNoReturn', sentence: insteadOfAbort(state) } as const;
    return state.blocked
      ? { ...refusal, expected: resolvePayload(state.blocked), hint: 'payload' }
      : { ...refusal, expected: 'The run can no longer be aborted.' };
  }
  return validateCommand(fieldsOf(input), state, { kind: 'abort' }, now);
}

/** Frees the cluster's lock for another run. Only a run that has made no changes can be superseded. */
export function validateSupersede(
  input: unknown,
  state: RunState,
  now: string,
): Validation<AbortRequest, CommandRefusal> {
  if (state.phase !== 'waiting-for-approval' || mayHaveMadeChanges(state)) {
    const why = mayHaveMadeChanges(state)
      ? 'has made changes, or may have made them before it was reset'
      : `is ${state.phase}`;
    const sentence = `Only a run that is waiting for approval and has made no changes can be superseded; this run ${why}.`;
    return {
      refused: 'NothingToSupersede',
      sentence,
      expected: 'Abort the run instead, or wait for it to finish.',
    };
  }
  return validateCommand(fieldsOf(input), state, { kind: 'supersede' }, now);
}

function validateCommand(
  fields: Record<string, unknown> | undefined,
  state: RunState,
  intent: Command,
  now: string,
  ownRefusal: () => Refusal = () => undefined,
): Validation<AbortRequest, CommandRefusal> {
  const subject = subjectOf(state, intent.kind);
  const signed = mustSign(state, intent);
  const refusal = statementRefusal(fields, {
    subject,
    signed,
    own: intent.kind === 'resolveStep' ? ['stepId', 'action'] : [],
    optional: intent.kind === 'resolveStep' ? ['since'] : [],
    malformed: 'MalformedCommand',
    expired: 'CommandExpired',
    ownRefusal,
    now,
  });
  if (!refusal) return { counts: { by: textOf(fields?.by), reason: textOf(fields?.reason) } };
  const [refused, sentence] = refusal;
  return subject && signed
    ? { refused, sentence, expected: howToSign(subject), hint: 'signing' }
    : { refused, sentence, expected: payloadFor(state, intent), hint: 'payload' };
}
