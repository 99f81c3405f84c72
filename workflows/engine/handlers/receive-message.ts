import type { SignalDefinition, UpdateDefinition } from '@temporalio/common';
import { ApplicationFailure, setHandler } from '@temporalio/workflow';
import { fieldsOf, textOf, type Validation } from '../../../domain/approvals/input.ts';
import type { MessageKind } from '../../../domain/approvals/signature-attempts.ts';
import type { VerifiedSigner } from '../../../domain/approvals/signed-fields.ts';
import type { RefusedMessage } from '../../../domain/run/run.ts';
import { now } from '../run.ts';
import { type Verifications, verifySignature } from './verify-signature.ts';

type Refused = Extract<Validation<unknown, string>, { refused: string }>;

/** The target of user messages: a run or a pause workflow. */
export interface Receiver {
  state: { cluster: string; refused: RefusedMessage[]; refusedCount: number };
  verifications: Verifications;
  publish: () => void;
  /** Called before validation, because a reset invalidates all earlier nonces. */
  handleReset: () => void;
}

export interface Message<Payload, Result> {
  what: MessageKind;
  /** Validates everything except the signature. Synchronous; never throws. */
  validate: (input: unknown) => Validation<Payload, string>;
  mustSign: (payload: Payload) => boolean;
  /** Returns the refusal name and message if the message is refused despite a valid signature. */
  checkSigner?: (payload: Payload, signer: VerifiedSigner) => [string, string] | undefined;
  accept: (payload: Payload, signer?: VerifiedSigner) => Result;
}

/** Registers a message as both an update (immediate response) and a signal (any client), with the same rules. */
export function registerMessage<Payload, Result, Input>(
  receiver: Receiver,
  message: Message<Payload, Result>,
  [update, signal]: [UpdateDefinition<Result, [Input | undefined]>, SignalDefinition<[Input | undefined]>],
  description: string,
): void {
  setHandler(update, (input) => answer(receiver, message, input), {
    validator: (input) => check(message, input),
    description,
  });
  setHandler(signal, (input) => handleSignal(receiver, message, input), { description });
}

type Received<Result> = { answer: Result } | Refused;

/** Validators must be synchronous: a returned promise, and its refusal, would be ignored. */
function check<S, A>(message: Message<S, A>, input: unknown): void {
  const validated = message.validate(input);
  if ('refused' in validated) throw refusalFailure(validated);
}

/** Validates again: validators do not run on replay, and another message may have arrived in between. */
function answer<S, A>(receiver: Receiver, message: Message<S, A>, input: unknown): A | Promise<A> {
  const received = processMessage(receiver, message, input);
  if (!(received instanceof Promise)) return orThrow(received);
  return received.then((later) => {
    // Record this refusal in the run's state too, because someone may be trying different keys.
    if ('refused' in later) refuse(receiver, message.what, input, later);
    return orThrow(later);
  });
}

/** Signals get no response, so refused signals are recorded and displayed. */
function handleSignal<S, A>(
  receiver: Receiver,
  message: Message<S, A>,
  input: unknown,
): void | Promise<void> {
  const note = (received: Received<A>) => {
    if ('refused' in received) refuse(receiver, message.what, input, received);
  };
  const received = processMessage(receiver, message, input);
  return received instanceof Promise ? received.then(note) : note(received);
}

/** Synchronous unless a signature is required, so that nothing can happen between validation and acceptance. */
function processMessage<S, A>(
  receiver: Receiver,
  message: Message<S, A>,
  input: unknown,
): Received<A> | Promise<Received<A>> {
  receiver.handleReset();
  const first = message.validate(input);
  if ('refused' in first) return first;
  if (message.mustSign(first.counts)) return processSignedMessage(receiver, message, input);
  return { answer: message.accept(first.counts) };
}

async function processSignedMessage<S, A>(
  receiver: Receiver,
  message: Message<S, A>,
  input: unknown,
): Promise<Received<A>> {
  const { what } = message;
  const kind = what === 'vote' ? 'approval response' : `${what} request`;
  const expected = `This ${kind} was not accepted.`;
  const checked = await verifySignature(receiver, what, input as Record<string, unknown>);
  if ('refused' in checked) return { ...checked, expected };
  // Another response, the deadline, a reset or a new plan may have intervened.
  receiver.handleReset();
  const again = message.validate(input);
  if ('refused' in again) return again;
  const signerRefusal = message.checkSigner?.(again.counts, checked.proof);
  if (signerRefusal) return { refused: signerRefusal[0], sentence: signerRefusal[1], expected };
  return { answer: message.accept(again.counts, checked.proof) };
}

function orThrow<A>(received: Received<A>): A {
  if ('refused' in received) throw refusalFailure(received);
  return received.answer;
}

/** Puts the expected input first, because the Web UI shows the message in a small box followed by a stack trace. */
export function refusalFailure({ expected, sentence, refused, hint }: Refused): ApplicationFailure {
  const firstLine = hint === 'payload' ? `Expected ${expected}` : expected;
  return ApplicationFailure.nonRetryable(`${firstLine}\n${sentence}`, refused, { hint });
}

const maxRefusedMessages = 50;

export function refuse(
  { state, publish }: Receiver,
  what: string,
  input: unknown,
  { refused: name, sentence }: { refused: string; sentence: string },
): void {
  const { refused } = state;
  const by = textOf(fieldsOf(input)?.by).slice(0, 80) || 'unknown';
  state.refusedCount += 1;
  refused.push({ at: now(), what, why: `${name}: ${sentence}`.slice(0, 300), by });
  if (refused.length > maxRefusedMessages) refused.shift();
  publish();
}
