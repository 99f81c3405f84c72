import { type BrakeRelease, type BrakeRequest, type BrakeState, pauseValidityMs } from './brake.ts';
import { fieldsOf, type Judgement, pasteable, textOf, timeOf } from './input.ts';
import type { BrakeRefusal } from './refusals.ts';
import type { Subject } from './signed-fields.ts';
import { type Refused, signedFieldNames, statementRefusal } from './statement-checks.ts';

type Refusal = Refused<BrakeRefusal> | undefined;

const names = { malformed: 'MalformedCommand', expired: 'CommandExpired' } as const;

/** An input template for starting a `Brake` workflow, with placeholders for the user to fill in. */
export function pausePayload(cluster: string): string {
  return pasteable({ cluster, by: '<your name>', reason: '<why>' });
}

/** An input template for `release`, with the same placeholders. */
export const releasePayload = pasteable({ by: '<your name>', reason: '<why>' });

/** Validates only the format; never throws. An unsigned pause never expires, as it may have waited for a worker. */
export function judgePause(input: unknown): Judgement<BrakeRequest, BrakeRefusal> {
  const fields = fieldsOf(input);
  const cluster = textOf(fields?.cluster);
  const refusal = statementRefusal(fields, { signed: false, own: ['cluster'], ...names });
  if (refusal)
    return { refused: refusal[0], sentence: refusal[1], expected: pausePayload(cluster || 'prod-eu-1') };
  return { counts: { ...wordsOf(fields!), cluster } };
}

/** Validates everything except the signature. Never throws. */
export function judgeRelease(
  input: unknown,
  state: BrakeState,
  now: string,
): Judgement<BrakeRelease, BrakeRefusal> {
  const fields = fieldsOf(input);
  const refusal = releaseRefusal(fields, state, now);
  if (refusal) return { refused: refusal[0], sentence: refusal[1], expected: releasePayload };
  return { counts: wordsOf(fields!) };
}

function releaseRefusal(
  fields: Record<string, unknown> | undefined,
  { phase, mode, cluster, workflow, firstRun, nonce }: BrakeState,
  now: string,
): Refusal {
  if (phase === 'released') return ['BrakeReleased', 'Recoveries have already been resumed.'];
  const signed = mode === 'signed';
  const subject: Subject = { kind: 'resume', cluster, workflow, firstRun, plan: '', nonce };
  const refusal = statementRefusal(fields, { subject, signed, own: [], ...names, now });
  if (refusal || phase === 'on') return refusal;
  return ['BrakeNotOn', 'The pause is still being verified. Resume after it has taken effect.'];
}

/** Why a signed pause that arrived at this time is refused. Does not check the signature. */
export function signedPauseRefusal(said: BrakeRequest, subject: Subject, arrived: string): Refusal {
  const tooLong = (): Refusal => {
    if (!((timeOf(said.expires) ?? 0) - (timeOf(said.issued) ?? 0) > pauseValidityMs)) return undefined;
    const most = `${pauseValidityMs / 60_000} minutes`;
    return [
      'ValidTooLong',
      `A signed pause can be valid for at most ${most}, so that it cannot be replayed later.`,
    ];
  };
  return statementRefusal(
    { ...said },
    { subject, signed: true, own: [], ...names, ownRefusal: tooLong, now: arrived },
  );
}

/** Only the known fields, exactly as sent, because the signature covers those values. */
function wordsOf(fields: Record<string, unknown>): BrakeRelease {
  const known = ['by', 'reason', ...signedFieldNames, 'signature'];
  const given = known.filter((name) => typeof fields[name] === 'string');
  // The cast is safe: validation has confirmed that `by` and `reason` exist and that all fields are strings.
  return Object.fromEntries(given.map((name) => [name, fields[name]])) as unknown as BrakeRelease;
}
