import type { Outcome, RunState } from '../run.ts';

/** The report of a finished run, archived in a file that outlives Temporal's retention period. */
export interface ArchivedReport {
  cluster: string;
  /** The Temporal run ID. */
  runId: string;
  outcome: Outcome;
  state: RunState;
  /** In Markdown. */
  report: string;
}

/** A run ID starts with a millisecond timestamp, so fewer digits would not distinguish runs in the same minute. */
export function shortRunId(runId: string): string {
  return runId.slice(0, 13);
}

/**
 * For example `prod-eu-1/2026-12-20T224500Z-EtcdRecovery-01a29444-5f3c`. Names sort chronologically, and the parts are
 * sanitized against path traversal.
 */
export function archivePath({ cluster, runId, state }: Omit<ArchivedReport, 'report' | 'outcome'>): string {
  const start = state.startedAt.replace(/\.\d+/, '').replaceAll(':', '');
  return `${safeName(cluster)}/${safeName(`${start}-${state.runbook}-${shortRunId(runId)}`)}`;
}

export function safeName(text: string): string {
  return (
    text
      .replaceAll(/[^\w.-]/g, '-')
      .replace(/^[.-]+/, '')
      .slice(0, 100) || 'unnamed'
  );
}
