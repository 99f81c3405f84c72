import { workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { type CheckedFindings, unhealthySince } from '../../domain/diagnosis/since.ts';
import type { HealthCheckResult } from '../messages.ts';

/** When scheduled checks first found a problem this severe. Only scheduled checks have the previous result. */
export function sinceIn(result: HealthCheckResult): Pick<HealthCheckResult, 'since'> {
  const before = previousCheck(result.cluster);
  const since = before && unhealthySince(result, before);
  return since === undefined ? {} : { since };
}

/** Validates the result, which may come from an older version. */
function previousCheck(cluster: string): CheckedFindings | undefined {
  const last = fieldsOf(workflowInfo().lastResult);
  const { at, since, findings } = last ?? {};
  if (last?.cluster !== cluster || typeof at !== 'string' || !Array.isArray(findings)) return undefined;
  if (!findings.every((finding) => fieldsOf(finding))) return undefined;
  return { at, findings, ...(typeof since === 'string' ? { since } : {}) };
}
