import { readFile } from 'node:fs/promises';
import { defaultReason } from '../../domain/approvals/approval.ts';
import { isBlank, jsonFields } from '../../domain/approvals/input.ts';
import type { Statement } from '../../domain/approvals/signed-fields.ts';
import { signedFieldNames } from '../../domain/approvals/statement-checks.ts';
import type { Intent } from '../../domain/approvals/statement.ts';
import { curlyQuote, decodeText, normalizeWhitespace } from '../../domain/text-file.ts';
import { invisible } from '../../domain/text.ts';
import { recoveryWorkflowId } from '../../workflows/messages.ts';
import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import { confirmPlan } from './confirm-plan.ts';
import type { StatementOptions } from './options.ts';
import { sign } from './sign.ts';
import { signerName } from './signing-key.ts';
import { issuedNow, printForPasting, showStatement } from './statement.ts';

/** The fields specific to each kind of statement. */
const ownFields: Record<Intent['kind'], string[]> = {
  vote: ['gate', 'decision'],
  resolveStep: ['stepId', 'since', 'action'],
  abort: [],
  supersede: [],
};

/**
 * Implements `--print --from`: signs JSON copied from the run's page, on a machine that cannot reach Temporal. The plan
 * is unavailable here, so the user confirms its digest. JSON with unknown content is never signed.
 */
export async function signCopied(
  context: Context,
  cluster: string,
  intent: Intent,
  options: StatementOptions & { digest?: string },
): Promise<void> {
  const { from = '-', digest: quoted, key, expires } = options;
  const copied = parseCopied(await readCopied(context, from), intent.kind);
  requireRecoveryOf(cluster, copied);
  const { plan = '', signature: _, ...fields } = copied;
  const isApproval = intent.kind === 'vote' && intent.decision === 'approve';
  const reason = options.reason ?? copiedReason(copied, isApproval);
  if (isBlank(reason)) throw refused('has no reason', 'Add --reason. The reason is recorded in the report.');
  const named = options.by ?? (isBlank(fields['by']) ? undefined : fields['by']);
  const by = await signerName(context, { cluster, by: named, key });
  const statement = { ...fields, plan, ...intent, ...issuedNow(context, by, reason, expires) };
  showStatement(context, statement);
  if (isApproval) await confirmPlan(context, { cluster, risk: undefined, digest: plan, quoted });
  printForPasting(context, { ...statement, signature: await sign(context, statement, key) });
}

/** Only an approval has a default reason. The same rule applies without `--from`. */
function copiedReason({ reason = '', plan = '' }: Statement, isApproval: boolean): string {
  return isApproval && isBlank(reason) ? defaultReason(plan) : reason;
}

/** Requires exactly the fields of this kind of statement, each a string without invisible characters. */
function parseCopied(text: string, kind: Intent['kind']): Statement {
  // Browsers may insert whitespace characters that are invalid in JSON.
  const fields = jsonFields(text) ?? jsonFields(normalizeWhitespace(text));
  if (!fields && curlyQuote.test(text))
    throw refused(
      'contains curly quotes',
      'Another program changed the quotes. Copy the JSON directly from the run’s page.',
    );
  if (!fields) throw refused('is not a single JSON object', 'Copy everything from { to } on the run’s page.');
  if (fields['kind'] === undefined)
    throw refused('has no "kind", so it does not need a signature', 'Paste it into the Web UI unchanged.');
  if (fields['kind'] !== kind)
    throw refused(`is of kind ${quote(fields['kind'])}, not "${kind}"`, 'Use the command for that kind.');
  const wanted = [...ownFields[kind], 'by', 'reason', ...signedFieldNames];
  const unknown = Object.keys(fields).find((name) => ![...wanted, 'signature'].includes(name));
  if (unknown !== undefined)
    throw refused(`has the field ${quote(unknown)}, which this version of cpr does not support`, copyAgain);
  const missing = wanted.find((name) => typeof fields[name] !== 'string');
  if (missing !== undefined) throw refused(`has a missing or non-string ${missing} field`, copyAgain);
  const hidden = wanted.find((name) => new RegExp(invisible, 'u').test(String(fields[name])));
  if (hidden !== undefined) throw refused(`has invisible characters in ${hidden}`, copyAgain);
  return fields as Statement;
}

const copyAgain =
  'Copy the complete JSON from the run’s page again. If the worker is newer than this cpr, upgrade cpr.';

function requireRecoveryOf(cluster: string, copied: Statement): void {
  if (copied['cluster'] !== cluster) {
    const next = 'Check the cluster name.';
    throw refused(`is for cluster ${quote(copied['cluster'])}, not ${cluster}`, next);
  }
  if (copied['workflow'] !== recoveryWorkflowId(cluster))
    throw refused(`is for ${quote(copied['workflow'])}, which is not a recovery of ${cluster}`, copyAgain);
  if (!/^([0-9a-f]{64})?$/.test(copied['plan'] ?? ''))
    throw refused('does not have a valid digest in its plan field', copyAgain);
}

async function readCopied({ io }: Context, from: string): Promise<string> {
  if (from !== '-') {
    return readFile(from).then(decodeText, (error: Error) => {
      throw failure('BadUsage', { what: `--from: cannot read ${from}: ${error.message}` });
    });
  }
  if (io.interactive) return (await io.ask('Paste the JSON from the Web UI: ', io.signal, isWhole)) ?? '';
  const { buffer } = await import('node:stream/consumers');
  return decodeText(await buffer(process.stdin));
}

/**
 * Returns whether to stop reading pasted input. The JSON from the run's page spans several lines. Input that
 * does not start with `{` ends after its first line, so that it can be refused immediately.
 */
function isWhole(pasted: string): boolean {
  return !pasted.trimStart().startsWith('{') || pasted.trimEnd().endsWith('}');
}

function quote(value: unknown): string {
  return JSON.stringify(typeof value === 'string' ? value.slice(0, 80) : value) ?? 'nothing';
}

function refused(what: string, next: string): Error {
  return failure('BadUsage', { what: `The copied JSON ${what}. Nothing was signed.`, next });
}
