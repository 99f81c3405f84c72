import type { Occurrence } from './definition.ts';

/** The part of a health check result that determines its severity. */
export interface CheckedFindings {
  at: string;
  findings: readonly Pick<Occurrence, 'severity'>[];
  /** Since when every check has been at least this severe. Absent if unknown. */
  since?: string;
}

const severities = ['healthy', 'warning', 'critical'] as const;

export type Severity = (typeof severities)[number];

/** The severity of the worst finding. `info` findings count as healthy. */
export function severityOf({ findings }: Pick<CheckedFindings, 'findings'>): Severity {
  const isAny = (wanted: Severity) => findings.some(({ severity }) => severity === wanted);
  return severities.findLast(isAny) ?? 'healthy';
}

/** Since when every check has been at least as severe as this one. Undefined if the cluster is healthy. */
export function unhealthySince(
  current: CheckedFindings,
  before: CheckedFindings | undefined,
): string | undefined {
  const severity = severityOf(current);
  if (severity === 'healthy') return undefined;
  const wasAsSevere = before && severities.indexOf(severityOf(before)) >= severities.indexOf(severity);
  return wasAsSevere ? (before.since ?? before.at) : current.at;
}
