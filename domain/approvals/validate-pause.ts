import { fieldsOf, pasteable, textOf, timeOf, type Validation } from './input.ts';
import { type PauseRequest, type PauseState, pauseValidityMs, type ResumeRequest } from './pause.ts';
import type { PauseRefusal } from './refusals.ts';
import type { Subject } from './signed-fields.ts';
import { blanks, type Refused, signedFieldNames, statementRefusal } from './statement-checks.ts';

type Refusal = Refused<PauseRefusal> | undefined;

const names = { malformed: 'MalformedCommand', expired: 'CommandExpired' } as const;

/** An input template for starting a `Brake` workflow, with placeholders for the user to fill in. */
export function pausePayload(cluster: string): string {
  return pasteable({ cluster, by: blanks.by, reason: blanks.reason });
}

/** An input template for `release`, with the same placeholders. */
export const releasePayload = pasteable({ by: blanks.by, reason: blanks.reason });

/** Validates only the format; never throws. An unsigned pause never expires, as it may have waited for a worker. */
export function validatePause(input: unknown): Validation<PauseRequest, PauseRefusal> {
  const fields = fieldsOf(input);
  const cluster = textOf(fields?.cluster);
  const refusal = statementRefusal(fields, { signed: false, own: ['cluster'], ...names });
  if (refusal)
    return {
      refused: refusal[0],
      sentence: refusal[1],
      expected: pausePayload(cluster || 'prod-eu-1'),
      hint: 'payload',
    };
  return { counts: { ...knownFields(fields!), cluster } };
}

/** Validates everything except the signature. Never throws. */
export function validateResume(
  input: unknown,
  state: PauseState,
  now: string,
): Validation<ResumeRequest, PauseRefusal> {
  const fields = fieldsOf(input);
  const refusal = releaseRefusal(fields, state, now);
  if (refusal)
    return { refused: refusal[0], sentence: refusal[1], expected: releasePayload, hint: 'payload' };
  return { counts: knownFields(fields!) };
}

function releaseRefusal(
  fields: Record<string, unknown> | undefined,
  { phase, mode, cluster, workflow, firstRun, nonce }: PauseState,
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
export function signedPauseRefusal(request: PauseRequest, subject: Subject, arrived: string): Refusal {
  const tooLong = (): Refusal => {
    if (!((timeOf(request.expires) ?? 0) - (timeOf(request.issued) ?? 0) > pauseValidityMs)) return undefined;
    const most = `${pauseValidityMs / 60_000} minutes`;
    return [
      'ValidTooLong',
      `A signed pause can be valid for at most ${most}, so that it cannot be replayed later.`,
    ];
  };
  return statementRefusal(
    { ...request },
    { subject, signed: true, own: [], ...names, ownRefusal: tooLong, now: arrived },
  );
}

/** Only the known fields, exactly as sent, because the signature covers those values. */
function knownFields(fields: Record<string, unknown>): ResumeRequest {
  const known = ['by', 'reason', ...signedFieldNames, 'signature'];
  const given = known.filter((name) => typeof fields[name] === 'string');
  // The cast is safe: validation has confirmed that `by` and `reason` exist and that all fields are strings.
  return Object.fromEntries(given.map((name) => [name, fields[name]])) as unknown as ResumeRequest;
}
