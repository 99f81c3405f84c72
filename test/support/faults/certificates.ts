import { certificatesOf } from '../../../activities/control-plane-certificates/simulated.ts';
import { apiUnreachable } from '../../../activities/simulator/observations/control-plane.ts';
import { dayMs } from '../../../domain/cluster/host/kubeadm-certificates.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { hostOf } from '../hosts.ts';
import { masterOf, observedAt } from '../observations.ts';
import type { Fault } from './faults.ts';

const all = ['master-0', 'master-1', 'master-2'];
const inDays = (days: number) => Date.parse(observedAt) + days * dayMs;

/** Gives all masters kubeadm's certificates. Those with these roles on these nodes end in `days`. */
export function endIn(observation: Observation, days: number, nodes = all, roles?: string[]): Observation {
  observation.platformName = 'kubeadm';
  const ends = { endsMs: inDays(200), kubeletEndsMs: inDays(200), caEndsMs: inDays(3000) };
  for (const node of all) {
    const certificates = certificatesOf({ ...ends, isLoaded: true, done: [] });
    for (const { role = '', validity } of nodes.includes(node) ? certificates : [])
      if (roles ? roles.includes(role) : !/(ca|kubelet)$/.test(role))
        validity!.notAfter = new Date(inDays(days)).toISOString();
    hostOf(observation, node).certificates = certificates;
  }
  return observation;
}

/** Nothing responds on these masters, and neither does the API. */
export function stopOn(observation: Observation, nodes = all): Observation {
  const down = known({ healthy: false, detail: 'connection refused' }, 'ssh');
  for (const node of nodes) Object.assign(masterOf(observation, node), { etcd: down, apiServer: down });
  for (const master of observation.masters) delete master.member;
  return Object.assign(observation, apiUnreachable(observation));
}

/** The expiry of kubeadm's certificates, and states that resemble it. */
export const certificateFaults: Fault[] = [
  ["kubeadm's certificates last 31 more days", [], (observation) => endIn(observation, 31)],
  [
    "kubeadm's certificates last 29 more days",
    ['ControlPlaneCertificatesExpiring'],
    (observation) => endIn(observation, 29),
    /in 29 days.*2026-12-\d\d.*33 certificates.*master-0, master-1 and master-2/,
  ],
  [
    'only admin.conf has expired',
    ['ControlPlaneCertificatesExpiring'],
    (observation) => endIn(observation, -3, ['master-1'], ['admin.conf']),
    /admin.conf .*master-1 .*3 days ago/,
  ],
  [
    "kubeadm's certificates have expired on all masters",
    ['ControlPlaneCertificatesExpired'],
    (observation) => endIn(observation, -3),
    /3 days ago/,
  ],
  [
    "the controller manager's certificate has expired on one master",
    ['ControlPlaneCertificatesExpired on master-1'],
    (observation) => endIn(observation, -3, ['master-1'], ['controller-manager.conf']),
  ],
  [
    "kubeadm's CA expires soon",
    ['ControlPlaneCertificateInvalid'],
    (observation) => endIn(observation, 20, all, ['ca']),
    /ca.crt .*master-0 .*in 20 days/,
  ],
  [
    'certificates were renewed without a restart',
    ['RenewedCertificatesNotLoaded'],
    (observation) => {
      for (const certificate of hostOf(endIn(observation, 364)).certificates)
        certificate.modifiedAt = observedAt;
    },
    /master-1 .*kube-controller-manager.*kube-scheduler/,
  ],
];
