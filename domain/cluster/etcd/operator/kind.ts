import type { EtcdOperator, OperatorCondition } from './operator.ts';

/**
 * What the etcd operator blocks while fewer than three members are healthy.
 *
 * - `all-gated`: endpoints, pod and certificates, until the override is set (measured on 4.16).
 * - `copies-gated`: endpoints and pod. It renews certificates, but not their copies in `etcd-all-certs` unless one is
 *   missing there (from the 4.17 source).
 * - `revision-gated`: only new revisions. It still renews certificates (measured on main).
 */
export type OperatorKind = 'all-gated' | 'copies-gated' | 'revision-gated';

const blockedByKind: Record<OperatorKind, string> = {
  'all-gated': 'endpoints, pods and certificates',
  'copies-gated': 'endpoints, pods and certificate copies',
  'revision-gated': 'only new revisions',
};

/** The first release of each kind, newest first. */
const kindsSince: [release: number, kind: OperatorKind][] = [
  [releaseOf('4.18.0'), 'revision-gated'],
  [releaseOf('4.17.0'), 'copies-gated'],
  [releaseOf('4.14.0'), 'all-gated'],
];

/** The newest release whose operator source was reviewed. */
const newestReviewed = releaseOf('5.1.0');

/**
 * The release determines the expected kind, but the operator's conditions take precedence. Unreviewed releases are
 * assumed to behave like 4.18 and later; any difference shows as soon as the quorum guard is active.
 */
export function operatorKind(
  version: string,
  operator: EtcdOperator,
): { kind: OperatorKind } | { unsupported: string } {
  const [, kind] = kindsSince.find(([since]) => releaseOf(version) >= since) ?? [];
  if (kind === undefined) return { unsupported: `release ${version || 'unknown'} is not 4.14 or later` };
  const [guarded] = activeGuards(operator);
  if (guarded === undefined || guarded.kinds.includes(kind)) return { kind };
  return {
    unsupported: `in release ${version} the quorum guard should block ${blockedByKind[kind]}, but the operator reports: ${describeCondition(guarded.condition)}`,
  };
}

export function isUnreviewedRelease(version: string): boolean {
  return releaseOf(version) > newestReviewed;
}

/** The major and minor version as one comparable number: 4016 for `4.16.21`. Zero if the version is invalid. */
function releaseOf(version: string): number {
  const [, major = 0, minor = 0] = /^(\d{1,3})\.(\d{1,3})\.\d/.exec(version) ?? [];
  return Number(major) * 1000 + Number(minor);
}

/**
 * The conditions and messages that show an active quorum guard. After a removal, all other conditions look healthy.
 * The guard fails with `not fault tolerant`; since 4.19 it first fails with the number of healthy members.
 */
const guardConditions: { type: string; kinds: OperatorKind[]; pattern: RegExp }[] = [
  {
    type: 'RevisionControllerDegraded',
    kinds: ['revision-gated'],
    pattern:
      /CheckSafeToScaleCluster|etcd cluster has quorum of \d+ .*not fault tolerant|could not determine minimum quorum/,
  },
  {
    type: 'EtcdEndpointsDegraded',
    kinds: ['all-gated', 'copies-gated'],
    pattern: /can't evaluate whether quorum is safe/,
  },
];

function activeGuards({ conditions }: EtcdOperator) {
  return guardConditions.flatMap(({ type, kinds, pattern }) => {
    const condition = conditions.find((one) => one.type === type);
    return condition?.status === 'True' && pattern.test(condition.message) ? [{ kinds, condition }] : [];
  });
}

/**
 * Whether the quorum guard is active, with the operator's message. Any known condition counts, because it varies by
 * release. `unknown`: the operator does not report the state, so the guard must not be disabled.
 */
export function quorumGuardOf(operator: EtcdOperator): {
  gate: 'open' | 'shut' | 'unknown';
  because: string;
} {
  const [active] = activeGuards(operator);
  if (active) return { gate: 'shut', because: describeCondition(active.condition) };
  const reported: OperatorCondition[] = [];
  for (const { type } of guardConditions) {
    const condition = operator.conditions.find((one) => one.type === type);
    if (!condition) return { gate: 'unknown', because: `condition ${type} is missing` };
    reported.push(condition);
  }
  const isKnown = reported.every(({ status }) => status !== 'Unknown');
  return { gate: isKnown ? 'open' : 'unknown', because: reported.map(describeCondition).join('; ') };
}

function describeCondition({ type, status, reason, message }: OperatorCondition): string {
  const reasonText = reason === '' ? '' : ` (${reason})`;
  const messageText = message === '' ? '' : `: ${message}`;
  return `${type}=${status}${reasonText}${messageText}`;
}
