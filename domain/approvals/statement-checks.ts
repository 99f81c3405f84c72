import { asSentence, excerpt } from '../text.ts';
import { isBlank, schemaError, textOf, timeOf } from './input.ts';
import type { StatementRefusal } from './refusals.ts';
import {
  type AuthorFields,
  clockToleranceMs,
  type Statement,
  type StatementKind,
  type Subject,
} from './signed-fields.ts';

/**
 * Checks common to all statements: each must be well-formed and bound to this run, this plan and this time. In an
 * unsigned statement the binding fields are optional, but they must match if present.
 */

type Fields = Record<string, unknown>;

/** The refusal's name and a message for the sender. */
export type Refused<Name extends string> = [Name, string];

type CheckResult = Refused<StatementRefusal> | undefined;

export const signedFieldNames = [
  'kind',
  'cluster',
  'workflow',
  'firstRun',
  'plan',
  'nonce',
  'issued',
  'expires',
] as const;

interface Rules<Name extends string> {
  /** What the statement must be bound to. Not checked if absent. */
  subject?: Subject | undefined;
  signed: boolean;
  /** Fields that only this kind of statement has. */
  own: readonly string[];
  optional?: readonly string[];
  /** Approval responses and commands use different names for these two refusals. */
  malformed: Name;
  expired: Name;
  /** Checks specific to this kind. They run before the nonce check because their messages are more helpful. */
  ownRefusal?: () => Refused<Name> | undefined;
  /** ISO 8601. If absent, timestamps are not checked. */
  now?: string;
}

/** Why a statement is refused, without checking its signature. Returns the most helpful refusal. */
export function statementRefusal<Name extends string>(
  fields: Fields | undefined,
  rules: Rules<Name>,
): Refused<StatementRefusal | Name> | undefined {
  if (!fields) return [rules.malformed, 'The input must be a single JSON object.'];
  if (fields.unreadablePayload === true) return [rules.malformed, notDecoded];
  const { subject, signed, ownRefusal } = rules;
  return (
    formRefusal(fields, rules) ??
    (subject && bindingRefusal(fields, subject, signed)) ??
    ownRefusal?.() ??
    (subject && nonceRefusal(fields, subject)) ??
    authorRefusal(fields) ??
    (rules.now === undefined ? undefined : timeRefusal(fields, rules, rules.now))
  );
}

const notDecoded =
  'The input cannot be decoded. If you sent it with the `temporal` CLI, the CLI profile uses a codec that this worker does not have. Use a profile without a codec, or use cpr.';

function formRefusal<Name extends string>(
  fields: Fields,
  { subject, signed, own, optional = [], malformed }: Rules<Name>,
): Refused<'NoSignature' | Name> | undefined {
  if (signed && subject && isBlank(fields.signature))
    return [
      'NoSignature',
      `Approvals for ${subject.cluster} must be signed, but this message has no signature.`,
    ];
  const known = [...own, ...optional, 'by', 'reason', ...signedFieldNames, 'signature'];
  const fault = schemaError(fields, known, signed ? [...own, ...signedFieldNames] : own);
  return fault === undefined ? undefined : [malformed, asSentence(fault)];
}

function authorRefusal({ by, reason }: Fields): CheckResult {
  if (isBlank(by)) return ['NoName', 'Enter your name in "by".'];
  return isBlank(reason) ? ['NoReason', 'Enter a reason in "reason". Others will read it.'] : undefined;
}

/** For each kind: the command that sends it, and what its nonce identifies. */
const kinds: Record<StatementKind, { command: string; about: string }> = {
  vote: { command: 'approve', about: 'approval request' },
  resolveStep: { command: 'resolve', about: 'failure' },
  abort: { command: 'abort', about: 'run' },
  supersede: { command: 'recover --supersede', about: 'run' },
  pause: { command: 'pause', about: 'pause' },
  resume: { command: 'resume', about: 'pause' },
};

/** The hint for a refused signed statement. It names a command, because signed statements are not written manually. */
export function howToSign({ kind, cluster }: Subject): string {
  const elsewhere = kind === 'supersede' ? '' : '; add --print to print it for pasting';
  return `Run "cpr ${kinds[kind].command} ${cluster}" to sign and send a valid message${elsewhere}.`;
}

/** Checks all bindings except the nonce and timestamps. Signed statements need every field, to prevent reuse. */
function bindingRefusal(fields: Fields, subject: Subject, signed: boolean): CheckResult {
  const differs = (name: keyof Subject) =>
    (signed || !isBlank(fields[name])) && textOf(fields[name]) !== subject[name];
  if (differs('kind')) return ['WrongKind', `"kind" must be ${subject.kind}, not ${excerpt(fields.kind)}.`];
  if (differs('cluster'))
    return [
      'ForeignCluster',
      `The message is for cluster ${excerpt(fields.cluster)}, but this is ${subject.cluster}.`,
    ];
  if (differs('workflow') || differs('firstRun'))
    return ['ForeignRun', `The message is not for this run of ${subject.workflow}.`];
  // A request to stop a run applies even if the plan has changed.
  if (subject.kind === 'abort' || subject.kind === 'supersede' || !differs('plan')) return undefined;
  return [
    'StalePlan',
    `The message is for plan ${short(fields.plan)}, but the current plan is ${short(subject.plan)}.`,
  ];
}

function nonceRefusal(fields: Fields, { kind, nonce }: Subject): CheckResult {
  if (fields.nonce === undefined || textOf(fields.nonce) === nonce) return undefined;
  return ['WrongNonce', `The nonce does not match this ${kinds[kind].about}.`];
}

function timeRefusal<Name extends string>(
  fields: Fields,
  { malformed, expired }: Pick<Rules<Name>, 'malformed' | 'expired'>,
  now: string,
): Refused<'IssuedInFuture' | Name> | undefined {
  const names = ['issued', 'expires'] as const;
  const bad = names.find((name) => fields[name] !== undefined && timeOf(fields[name]) === undefined);
  if (bad) return [malformed, `"${bad}" must be a time like 2026-11-22T12:00:00Z.`];
  const [issued, expires] = names.map((name) => timeOf(fields[name]));
  const at = Date.parse(now);
  if (issued !== undefined && issued > at + clockToleranceMs)
    return [
      'IssuedInFuture',
      `The message was issued at ${iso(issued)} by the signer's clock, but the current time is ${now}.`,
    ];
  if (expires === undefined) return undefined;
  if (issued !== undefined && expires < issued) return [malformed, '"expires" is before "issued".'];
  if (expires + clockToleranceMs > at) return undefined;
  return [expired, `The message expired at ${iso(expires)}; the current time is ${now}.`];
}

/** Placeholders for the fields that the signer fills in. */
export const blanks: AuthorFields = {
  by: '<your name>',
  reason: '<why>',
  issued: '<now, like 2026-11-22T12:00:00Z>',
  expires: '<until when it counts>',
};

export const signatureBlank = '<what ssh-keygen -Y sign wrote>';

/** The statement exactly as sent, untrimmed, because the signature covers those values. Requires validated input. */
export function sentStatement(fields: object): { statement: Statement; signature: string } {
  const { signature = '', ...statement } = fields as Statement;
  return { statement, signature };
}

function iso(time: number): string {
  return new Date(time).toISOString();
}

function short(digest: unknown): string {
  return excerpt(textOf(digest).slice(0, 12));
}
