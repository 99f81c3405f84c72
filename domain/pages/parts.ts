import type { RecordedResponse } from '../approvals/approval.ts';
import type { VerifiedSigner } from '../approvals/signed-fields.ts';
import type { Evidence } from '../cluster/reading.ts';
import type { ApprovalMode } from '../run/policy/policy.ts';
import type { Drift, RecoveryPause, RunState } from '../run/run.ts';
import { block, clock, code, paragraphs, safe, table } from './markdown.ts';

export function signerText(signer: VerifiedSigner | undefined): string {
  return signer ? `key ${code(signer.key, 80)}` : 'unverified name';
}

/** `maxLengths` is for pages with a size limit. */
export function evidenceTable(
  evidence: Evidence[],
  maxLengths: { fact?: number; source?: number } = {},
): string {
  if (evidence.length === 0) return '';
  return table(
    ['fact', 'source'],
    evidence.map(({ fact, source }) => [safe(fact, maxLengths.fact), safe(source, maxLengths.source)]),
  );
}

export const modeSentence: Record<ApprovalMode, string> = {
  none: 'The inventory does not configure approvals for this cluster, so no changes are ever made.',
  open: 'This cluster uses open approvals: anyone with access to Temporal can approve. The names below are self-reported, **unverified names**.',
  signed:
    "This cluster uses signed approvals: each response required an OpenSSH signature over this exact plan, from a key that the cluster's allowed-signers file assigns to that name.",
};

export function responsesTable(responses: RecordedResponse[]): string {
  return table(['request', 'decision', 'by', 'signature', 'reason'], responses.map(responseRow));
}

function responseRow({ gate, decision, by, reason, proof, withdrawnAt }: RecordedResponse): string[] {
  const decisionText = withdrawnAt === undefined ? decision : `${decision} (withdrawn ${clock(withdrawnAt)})`;
  return [code(gate), decisionText, safe(by, 80), signerText(proof), safe(reason, 600)];
}

export function driftBlock({ lines: all }: Drift, lines = all.length): string {
  const shown = all.slice(0, lines);
  if (all.length > lines) shown.push(`  … ${all.length - lines} more lines in the report`);
  // A plan contains text from the cluster, which must not be able to close the code block.
  return block(shown.join('\n').replaceAll('`', "'"), 'diff');
}

export function pausedText({ by, since, reason, proof, assumed }: RecoveryPause): string {
  const who = assumed ? safe(by, 80) : `${safe(by, 80)} (${signerText(proof)})`;
  return `Paused by ${who} since ${clock(since)} UTC: ${safe(reason, 800)}`;
}

/** The most recent messages that a run or a pause workflow refused. */
export function refusedMessages(state: Pick<RunState, 'refused' | 'refusedCount'>): string {
  if (state.refusedCount === 0) return '';
  const rows = state.refused
    .slice(-5)
    .map(({ at, what, by, why }) => [clock(at), safe(what, 40), safe(by, 80), safe(why, 300)]);
  const messagesWere = state.refusedCount === 1 ? 'message was' : 'messages were';
  const head = `### ${state.refusedCount} ${messagesWere} refused`;
  return paragraphs(head, table(['UTC', 'message', 'by', 'reason'], rows));
}
