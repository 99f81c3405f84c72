import type { Condition, ReportedCondition } from './types.ts';

/**
 * Derives the conditions of `ClusterOperator/etcd` from `etcds/cluster`. Degraded becomes True after a delay and False
 * immediately, so False does not imply health.
 * `inertiaMs`: how long a `*Degraded` condition must last before it counts.
 */
export function clusterOperatorConditions(
  conditions: readonly Condition[],
  now: Date,
  inertiaMs: number,
): ReportedCondition[] {
  const lasting = (each: Condition) => now.getTime() - Date.parse(each.lastTransitionTime) >= inertiaMs;
  return [
    union('Degraded', conditions, 'True', (each) => lasting(each)),
    union('Progressing', conditions, 'True'),
    union('Available', conditions, 'False'),
    upgradeable(conditions),
    { type: 'EvaluationConditionsDetected', status: 'Unknown', reason: 'NoData' },
  ];
}

function union(
  suffix: string,
  all: readonly Condition[],
  bad: 'True' | 'False',
  counts: (each: Condition) => boolean = () => true,
): ReportedCondition {
  const parts = all.filter(({ type }) => type.endsWith(suffix));
  const failing = parts.filter((each) => each.status === bad && counts(each));
  const good = bad === 'True' ? 'False' : 'True';
  const withMessages = (failing.length > 0 ? failing : parts).filter(({ message }) => message);
  return {
    type: suffix,
    status: failing.length > 0 ? bad : good,
    reason:
      failing.length > 0
        ? failing.map(({ type, reason }) => reasonOf(type, suffix, reason)).join('::')
        : 'AsExpected',
    message: withMessages.map(({ type, message }) => `${type}: ${message}`).join('\n'),
  };
}

function upgradeable(all: readonly Condition[]): ReportedCondition {
  const verdict = union('Upgradeable', all, 'False');
  return verdict.status === 'True' ? { ...verdict, message: 'All is well' } : verdict;
}

/** `NodeController_MasterNodesReady`. */
function reasonOf(type: string, suffix: string, reason: string | undefined): string {
  return [type.slice(0, -suffix.length), reason].filter(Boolean).join('_');
}
