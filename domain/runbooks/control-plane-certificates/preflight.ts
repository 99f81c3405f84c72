import { endsBefore, isCa, isDue, isKubelets, isRenewable } from '../../cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../cluster/observation.ts';
import { factOf, valueOf } from '../../cluster/reading.ts';
import { preflightFailure } from '../../run/refusals.ts';
import { formatDuration, listOf, sizeOf } from '../../text.ts';
import { endOf, evidenceOf } from './needs.ts';
import type { CertificatesInspection, Master } from './observation.ts';
import type { MasterRenewal } from './parameters.ts';
import type { RenewalPreflightFailure } from './refusals.ts';

type CheckResult = RenewalPreflightFailure | undefined;

/** kubeadm backdates certificates by this much. With a larger error, other nodes could reject the new ones. */
const maxClockErrorMs = 5 * 60_000;

export function checkClock({ name, clockErrorMs, source }: Master): CheckResult {
  if (clockErrorMs <= maxClockErrorMs) return undefined;
  const fact = `the clocks of ${name} and the cpr worker differ by ${formatDuration(clockErrorMs)}`;
  const because = `the clock on ${name} or on the cpr worker is wrong, so the dates of certificates cannot be trusted`;
  return preflightFailure('ClockWrong', because, [{ fact, source }]);
}

/** Whether the CAs on this master can replace every certificate that needs it. */
export function checkRenewable({ name, certificates, source }: Master, nowMs: number): CheckResult {
  const failure = (reason: RenewalPreflightFailure['reason'], because: string, fact: string) =>
    preflightFailure(reason, because, [{ fact, source }]);
  const unreadable = certificates.find((one) => !one.validity && !isKubelets(one));
  if (unreadable) {
    const fact = `${unreadable.name} contains no certificate`;
    return failure('CertificateUnreadable', `${unreadable.name} on ${name} cannot be parsed`, fact);
  }
  const expiredCa = certificates.find((one) => isCa(one) && endsBefore(one, nowMs));
  if (expiredCa) {
    const fact = `${expiredCa.name} was valid until ${endOf(expiredCa)}`;
    return failure('CaExpired', `the CA ${expiredCa.name} on ${name} has expired`, fact);
  }
  // A kubelet's certificate is reissued, so only the CA's own key matters.
  const hasCaKey = certificates.some(({ role, signedBy }) => role === 'ca' && signedBy === 'local CA');
  const external = certificates.find(
    (one) => isDue(one, nowMs) && (isRenewable(one) ? one.signedBy !== 'local CA' : !hasCaKey),
  );
  if (!external) return undefined;
  const why =
    external.signedBy === 'another CA' ? "kubeadm's CA did not issue it" : "its CA's key is not there";
  const fact = `${external.name} is valid until ${endOf(external)}`;
  return failure('ExternalCa', `${external.name} cannot be renewed on ${name}: ${why}`, fact);
}

/** Only the runtime shows which containers use an old certificate. */
export function checkRuntime({ name, runtimeError, source }: Master): CheckResult {
  if (runtimeError === undefined) return undefined;
  const because = `the containers on ${name} could not be inspected`;
  return preflightFailure('EvidenceIncomplete', because, [{ fact: runtimeError, source }]);
}

/** The files are small, but a disk with less free space than this must be fixed first. */
const minFreeBytes = 16 * 1024 * 1024;

export function checkTools(master: Master, planned: MasterRenewal): CheckResult {
  const { name, freeBytes, source } = master;
  if (freeBytes >= minFreeBytes) return planned.certificates.length > 0 ? checkKubeadm(master) : undefined;
  const fact = `${sizeOf(freeBytes)} are free under /var/lib; ${sizeOf(minFreeBytes)} are required`;
  return preflightFailure('NoRoomForBackup', `${name} has no room for a backup`, [{ fact, source }]);
}

/** Another minor version of kubeadm may issue different subjects than the cluster's roles expect. */
function checkKubeadm({ name, kubeadm, versions, source }: Master): CheckResult {
  if (kubeadm === undefined) {
    const fact = '`kubeadm version` is not found or fails';
    return preflightFailure('KubeadmMissing', `kubeadm is not installed on ${name}`, [{ fact, source }]);
  }
  if (versions.length === 0 || versions.some((one) => minorOf(one) === minorOf(kubeadm))) return undefined;
  const because = `kubeadm on ${name} is of another minor version than its control plane`;
  const fact = `kubeadm is ${kubeadm}, and the manifests name ${listOf(versions)}`;
  return preflightFailure('KubeadmMismatch', because, [{ fact, source }]);
}

function minorOf(version: string): string {
  return version.split('.', 2).join('.');
}

/** Whether the control plane is complete and healthy, so that it can spare one master at a time. */
export function checkAllHealthy(
  { masters }: CertificatesInspection,
  reached: Master[],
  observation: Observation,
): CheckResult {
  const silent = masters.find(({ seen }) => !seen.known);
  if (silent) {
    const evidence = [factOf(silent.seen, silent.name, () => '')];
    return preflightFailure('OtherMasterUnknown', `${silent.name} could not be inspected`, evidence);
  }
  const failing = reached.find(({ faults }) => faults.length > 0);
  if (failing) {
    const because = `on ${failing.name}, ${failing.faults[0]}`;
    return preflightFailure('OtherMasterUnhealthy', because, evidenceOf(failing));
  }
  return observation.installation?.externalEtcd ? undefined : checkMemberCount(observation, masters.length);
}

/** A member that is not in the inventory may be down, in which case a restart could break quorum. */
function checkMemberCount({ masters }: Observation, expected: number): CheckResult {
  const lists = masters.flatMap(({ name, member }) => (member ? { name, members: member.members } : []));
  const evidence = lists.map(({ name, members }) =>
    factOf(members, `member list from ${name}`, ({ length }) => `${length} members`),
  );
  const counts = lists.flatMap(({ members }) => valueOf(members)?.length ?? []);
  if (counts.length === 0)
    return preflightFailure('OtherMasterUnknown', 'the etcd member list could not be read', evidence);
  const count = counts.find((one) => one !== expected);
  if (count !== undefined)
    return preflightFailure(
      'OtherMasterUnknown',
      `etcd has ${count} members, but the inventory lists ${expected}`,
      evidence,
    );
  return undefined;
}
