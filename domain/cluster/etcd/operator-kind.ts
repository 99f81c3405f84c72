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
const kindsSince: [major: number, minor: number, kind: OperatorKind][] = [
  [4, 18, 'revision-gated'],
  [4, 17, 'copies-gated'],
  [4, 14, 'all-gated'],
];

/** The newest release whose operator source was reviewed. */
const newestRead = [5, 1] as const;

/**
 * The release determines the expected kind, but the operator's conditions take precedence. Unreviewed releases are
 * assumed to behave like 4.18 and later; any difference shows as soon as the quorum guard is active.
 */
export function operatorKind(
  version: string,
  operator: EtcdOperator,
): { kind: OperatorKind } | { unsupported: string } {
  const release = releaseOf(version);
  const [, , kind] = kindsSince.find(([major, minor]) => release && !isBefore(release, [major, minor])) ?? [];
  if (kind === undefined) return { unsupported: `release ${version || 'unknown'} is not 4.14 or later` };
  const [guarded] = guardsOn(operator);
  if (guarded === undefined || guarded.kinds.includes(kind)) return { kind };
  return {
    unsupported: `in release ${version} the quorum guard should block ${blockedByKind[kind]}, but the operator reports: ${wordsOf(guarded.condition)}`,
  };
}

/** Whether this release is newer than any whose operator source was reviewed. */
export function isUnreadRelease(version: string): boolean {
  const release = releaseOf(version);
  return release !== undefined && isBefore(newestRead, release);
}

type Release = readonly [major: number, minor: number];

function releaseOf(version: string): Release | undefined {
  const [, major, minor] = /^(\d{1,3})\.(\d{1,3})\.\d/.exec(version) ?? [];
  return major === undefined ? undefined : [Number(major), Number(minor)];
}

function isBefore([major, minor]: Release, [otherMajor, otherMinor]: Release): boolean {
  return major < otherMajor || (major === otherMajor && minor < otherMinor);
}

/**
 * The conditions and messages that show an active quorum guard. After a removal, all other conditions look healthy.
 * The guard fails with `not fault tolerant`; since 4.19 it first fails with the number of healthy members.
 */
const guards: { type: string; kinds: OperatorKind[]; saying: RegExp }[] = [
  {
    type: 'RevisionControllerDegraded',
    kinds: ['revision-gated'],
    saying:
      /CheckSafeToScaleCluster|etcd cluster has quorum of \d+ .*not fault tolerant|could not determine minimum quorum/,
  },
  {
    type: 'EtcdEndpointsDegraded',
    kinds: ['all-gated', 'copies-gated'],
    saying: /can't evaluate whether quorum is safe/,
  },
];

function guardsOn({ conditions }: EtcdOperator) {
  return guards.flatMap(({ type, kinds, saying }) => {
    const condition = conditions.find((one) => one.type === type);
    return condition?.status === 'True' && saying.test(condition.message) ? [{ kinds, condition }] : [];
  });
}

/**
 * Whether the quorum guard is active, with the operator's message. Any known condition counts, because it varies by
 * release. `unknown`: the operator does not report the state, so the guard must not be disabled.
 */
export function gateOf(operator: EtcdOperator): { gate: 'open' | 'shut' | 'unknown'; because: string } {
  const [shut] = guardsOn(operator);
  if (shut) return { gate: 'shut', because: wordsOf(shut.condition) };
  const found = guards.map(({ type }) => ({
    type,
    condition: operator.conditions.find((one) => one.type === type),
  }));
  const missing = found.find(({ condition }) => condition === undefined);
  if (missing) return { gate: 'unknown', because: `condition ${missing.type} is missing` };
  const said = found.flatMap(({ condition }) => condition ?? []);
  const isKnown = said.every(({ status }) => status !== 'Unknown');
  return { gate: isKnown ? 'open' : 'unknown', because: said.map(wordsOf).join('; ') };
}

function wordsOf({ type, status, reason, message }: OperatorCondition): string {
  return `${type}=${status}${reason === '' ? '' : ` (${reason})`}${message === '' ? '' : `: ${message}`}`;
}
