import { indented } from '../../domain/approvals/input.ts';
import type { AuthorFields, Statement } from '../../domain/approvals/signed-fields.ts';
import { type Intent, statementFor } from '../../domain/approvals/statement.ts';
import { needsSignature } from '../../domain/approvals/validate-command.ts';
import type { RunState } from '../../domain/run/run.ts';
import { invisible } from '../../domain/text.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { printNote } from '../terminal/output.ts';
import { claimedName } from '../user-name.ts';
import type { StatementOptions } from './options.ts';
import { signerName } from './signing-key.ts';

/** For statements that are sent immediately; limits the time in which a copy could be replayed. */
export const SHORT_EXPIRY_MS = 5 * 60_000;

/** The author, reason and validity period of a statement. */
export function issuedNow({ io }: Context, by: string, reason: string, expires: number): AuthorFields {
  const now = io.now();
  return { by, reason, issued: new Date(now).toISOString(), expires: new Date(now + expires).toISOString() };
}

/**
 * Builds the statement for this intent and run, signed if the cluster requires it. For an approval, the user must
 * already have confirmed the plan: the statement includes the cluster name.
 */
export async function buildStatement(
  context: Context,
  state: RunState,
  intent: Intent,
  { by, reason = '', key, expires }: StatementOptions,
): Promise<Statement> {
  const { cluster, approvals, phase } = state;
  const signed = needsSignature(state, intent);
  if (approvals !== 'signed' && key !== undefined) throw keyNotNeeded(cluster);
  const name = signed ? await signerName(context, { cluster, by, key }) : claimedName(context, by);
  const statement = statementFor(state, intent, issuedNow(context, name, reason, expires));
  if (statement) return signed ? showAndSign(context, statement, key) : statement;
  throw failure('NothingBlocked', {
    what: `The recovery of ${cluster} is not waiting for this request (phase: ${phase}).`,
    next: `Run \`cpr status ${cluster}\` to see its status.`,
  });
}

function keyNotNeeded(cluster: string): Error {
  return failure('BadUsage', {
    what: `${cluster} does not use signed approvals, so --key has no effect.`,
    next: 'Remove --key. To require signatures, set `approvals: signed` in clusters.yaml (see `cpr explain configuration`).',
  });
}

export async function showAndSign(
  context: Context,
  statement: Statement,
  key: string | undefined,
): Promise<Statement> {
  showStatement(context, statement);
  const { sign } = await import('./sign.ts');
  return { ...statement, signature: await sign(context, statement, key) };
}

/** Shows every field, so that users never sign anything they have not seen. */
export function showStatement(context: Context, statement: Statement): void {
  const { decision, action, kind, cluster, by } = statement;
  const rows = Object.entries(statement).map(([name, value]) => `  ${name.padEnd(9)} ${visible(value)}`);
  const what = decision ?? action ?? kind;
  printNote(context, `Signing "${what}" for ${cluster} as ${by}\n${rows.join('\n')}`);
}

/** Escapes invisible characters: a bidirectional override could hide a field. */
function visible(value: string): string {
  return value.replaceAll(invisible, (each) => `\\u{${each.codePointAt(0)?.toString(16)}}`);
}

/** Prints only the JSON to stdout, regardless of the output format. */
export function printForPasting(context: Context, statement: Statement): void {
  const { kind = '' } = statement;
  printNote(
    context,
    `Nothing was sent. In the Web UI, choose More Actions, Send an Update and\n"${kind}". Paste this input, submit it, and reload the page:`,
  );
  context.io.out(`${indented(JSON.stringify(statement))}\n`);
}
