import { workflowInfo } from '@temporalio/workflow';
import { type Judged, sinceWhen } from '../../domain/diagnosis/since.ts';
import { fieldsOf } from '../../domain/people/input.ts';
import type { HealthCheckResult } from '../messages.ts';

/** When scheduled checks first found a problem this severe. Only scheduled checks have the previous result. */
export function sinceIn(result: HealthCheckResult): Pick<HealthCheckResult, 'since'> {
  const before = checkBefore(result.cluster);
  const since = before && sinceWhen(result, before);
  return since === undefined ? {} : { since };
}

/** Validates the result, which may come from an older version. */
function checkBefore(cluster: string): Judged | undefined {
  const last = fieldsOf(workflowInfo().lastResult);
  const { at, since, findings } = last ?? {};
  if (last?.cluster !== cluster || typeof at !== 'string' || !Array.isArray(findings)) return undefined;
  if (!findings.every((finding) => fieldsOf(finding))) return undefined;
  return { at, findings, ...(typeof since === 'string' ? { since } : {}) };
}
