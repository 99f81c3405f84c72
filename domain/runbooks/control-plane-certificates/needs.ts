import type { ControlPlaneCertificate } from '../../cluster/host/host.ts';
import {
  dayMs,
  endsBefore,
  isDue,
  isInUse,
  isKubelets,
  isRenewable,
  lacksKubeletCertificate,
  notLoaded,
} from '../../cluster/host/kubeadm-certificates.ts';
import type { Evidence } from '../../cluster/reading.ts';
import type { Master } from './observation.ts';
import type { MasterRenewal } from './parameters.ts';

/** Masters join at different times. Renewing those that would be due within two months saves a second run. */
const includedDays = 90;

export function needsRenewal(master: Master, nowMs: number): boolean {
  return (
    master.certificates.some((one) => isDue(one, nowMs)) || wasNotRestarted(master) || isStranded(master)
  );
}

/**
 * Whether the master cannot recover by itself. After a reboot, a kubelet without a certificate does not start the API
 * server from which it could get one.
 */
function isStranded({ certificates, faults }: Master): boolean {
  const isDown = (program: string) => faults.some((fault) => fault.startsWith(`${program} `));
  return lacksKubeletCertificate(certificates) && isDown('kubelet') && isDown('kube-apiserver');
}

export function isExpired(master: Master, nowMs: number): boolean {
  return isStranded(master) || master.certificates.some((one) => isInUse(one) && endsBefore(one, nowMs));
}

/** Within a day of expiry, waiting for another master to be repaired is riskier than a short outage. */
export function isUrgent(master: Master, nowMs: number): boolean {
  return (
    isStranded(master) ||
    master.certificates.some((one) => isInUse(one) && isDue(one, nowMs) && endsBefore(one, nowMs + dayMs))
  );
}

/** Undefined if the master is left alone. A certificate from another CA is never replaced. */
export function renewalOf(master: Master, nowMs: number): MasterRenewal | undefined {
  const own = master.certificates.filter((one) => isRenewable(one) && one.signedBy === 'local CA');
  const isIncluded = own.some((one) => isDue(one, nowMs, includedDays)) || wasNotRestarted(master);
  const current = master.certificates.find(isKubelets);
  // A kubelet without a certificate cannot start the components again.
  const kubelet = current?.validity ? isDue(current, nowMs) : isIncluded || isStranded(master);
  if (!isIncluded && !kubelet) return undefined;
  const certificates = isIncluded ? own.map(({ role = '' }) => role).toSorted() : [];
  const mounts = (master.mounts ?? []).filter(({ role }) => certificates.includes(role));
  const containers = [...new Set(mounts.map(({ container }) => container))].toSorted();
  return { node: master.name, certificates, kubelet, ...(containers.length > 0 && { containers }) };
}

/** Whether the master's certificates were renewed on disk but not loaded, and none is due for renewal. */
export function onlyNeedsRestart(master: Master, nowMs: number): boolean {
  return wasNotRestarted(master) && !master.certificates.some((one) => isDue(one, nowMs));
}

function wasNotRestarted({ certificates, startedAt }: Master): boolean {
  return notLoaded(certificates, (component) => startedAt[component]).length > 0;
}

/** These vary between observations, so they are evidence and not part of the plan. */
export function evidenceOf(master: Master): Evidence[] {
  const { name, certificates, faults, source } = master;
  const [first] = certificates
    .filter((one) => one.validity && (isRenewable(one) || isKubelets(one)))
    .toSorted((left, right) => endOf(left).localeCompare(endOf(right)));
  const facts = [
    first ? `the first certificate to expire is ${first.name}, at ${endOf(first)}` : 'no certificates',
    ...(wasNotRestarted(master) ? ['its components started before their certificates changed'] : []),
    ...faults,
  ];
  return [{ fact: `${name}: ${facts.join('; ')}`, source }];
}

export function endOf({ validity }: ControlPlaneCertificate): string {
  return validity?.notAfter ?? '';
}
