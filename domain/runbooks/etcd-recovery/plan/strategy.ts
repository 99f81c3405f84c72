import { hostsOf } from '../../../cluster/etcd/addresses.ts';
import type { Fault } from '../../../cluster/etcd/assessment/fault.ts';
import type { MemberState } from '../../../cluster/etcd/assessment/member-state.ts';
import { certificateFaults } from '../../../cluster/etcd/certificates.ts';
import type { OperatorKind } from '../../../cluster/etcd/operator/kind.ts';
import type { Rollout } from '../../../cluster/etcd/operator/rollout.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { platformOf } from '../../../platform/index.ts';
import type { OnPlatform } from '../../../platform/platform.ts';
import type { CertificateRenewal, Strategy } from '../../../run/etcd/parameters.ts';
import type { EtcdPolicy } from '../../../run/policy/policy.ts';

export function strategyFor(fault: Fault, policy: EtcdPolicy): Strategy {
  if (fault.cause === 'certificate' || fault.cause === 'manifest') return 'rewrite';
  const isUpdatable = fault.cause === 'address-changed' && fault.member !== undefined;
  return isUpdatable && policy.inPlace ? 'in-place' : 'replace';
}

export function certificateRenewal(
  { master }: MemberState,
  at: string,
  { kind, rollOut }: { kind: OperatorKind | undefined; rollOut: Rollout | undefined },
): CertificateRenewal {
  const faults = certificateFaults(master, at);
  const secrets = [...new Set(faults.map(({ name }) => name))];
  if (faults.length === 0) return { cure: 'none', secrets };
  if (kind === 'all-gated') return { cure: 'operator', secrets };
  if (kind === 'copies-gated') return { cure: 'drop-from-all-certs', secrets };
  const deletable = faults.some(({ where, kind: fault }) => where === 'secret' && fault !== 'missing');
  const isSettled = rollOut?.state === 'settled';
  return { cure: isSettled && deletable ? 'delete-secrets' : 'drop-from-all-certs', secrets };
}

/**
 * Whether the operator must create a revision, which requires disabling its quorum guard. Lost data at the same address
 * needs none: the pod waits until its member is added. A rollout in progress is already past the guard and is enough
 * after an address change, but it does not rewrite damaged files on the node.
 */
export function needsOverride({ cause }: Fault, rollOut: Rollout): boolean {
  if (cause === 'data-lost' || cause === 'data-corrupt') return false;
  return rollOut.state === 'settled' || cause !== 'address-changed';
}

/**
 * An etcd pod that waits until its member is added also archives the old data itself. Any other pod must be stopped,
 * and its data quarantined, before its member is removed.
 */
export function needsQuarantine(fault: Fault, { master }: MemberState, on: OnPlatform): boolean {
  if (fault.cause === 'data-corrupt' || platformOf(on).members.startsWithoutData) return true;
  return fault.cause === 'not-rejoined' && (valueOf(master.host)?.data.faults.length ?? 0) > 0;
}

/** Whether the member still has its old peer URL. */
export function needsUpdate({ member, address }: Fault): boolean {
  return member !== undefined && address !== undefined && !hostsOf(member.peerUrls).includes(address.to);
}
