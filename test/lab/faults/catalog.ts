import type { FindingCode } from '../../../domain/diagnosis/finding.ts';
import { predictableFaultsOf } from '../../../lab/faults/index.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';
import type { Platform } from '../../../lib/lab-variants.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { recordMaster } from '../../activities/cluster/host/reference/record-master.ts';
import type { labs } from '../support/use-lab.ts';
import { EARLIER_FAULTS } from './earlier-faults.ts';
import { correctedOutages, reboot, rolledBackOutages } from './outages.ts';
import { injectOutage, publicOutages } from './public-outages.ts';
import { REPORTED_FAULTS } from './reported-faults.ts';
import { waitUntilRecovered } from './scripted-fault.ts';
import { UNFAMILIAR_FAULTS } from './unfamiliar-faults.ts';

export interface RecordedFault {
  name: string;
  /** The finding that must come first. Without it, the first stable result is recorded for a review. */
  cause?: FindingCode | undefined;
  /** What the first screen must show, and the node that it must name. */
  error?: RegExp;
  node?: string | undefined;
  inject: (lab: Lab) => Promise<unknown>;
  /** Without it, the next fault gets a new lab. */
  revert?: (lab: Lab) => Promise<unknown>;
}

/** The first finding for the lab's own faults on OpenShift. */
const causesOnOpenShift: Record<string, FindingCode> = {
  'kubelet-stopped': 'KubeletStopped',
  'kubelet-hung': 'KubeletHung',
  'runtime-hung': 'ContainerRuntimeHung',
  'kubelet-api-name-unknown': 'KubeletCutOff',
  'kubelet-api-dropped': 'KubeletCutOff',
  'kubelet-api-refused': 'KubeletCutOff',
  'kubelet-anonymous': 'KubeletClientCredentialLost',
  'kubelet-serving-pending': 'CertificateRequestsWaiting',
  'worker-request-pending': 'CertificateRequestsWaiting',
  'all-masters-off-for-weeks': 'ClusterWasOff',
  'signer-stopped': 'SignerDown',
  'api-endpoint-down': 'ApiEndpointDown',
  'node-off': 'NodeUnreachable',
  'etcd-quorum-lost': 'EtcdDataUnreadable',
  'etcd-all-corrupt': 'EtcdDataUnreadable',
  'etcd-split': 'EtcdSplit',
  'etcd-no-space': 'EtcdOutOfSpace',
  'etcd-disk-slow': 'EtcdDiskSlow',
  'etcd-data-lost': 'EtcdMemberDataLost',
  'etcd-data-corrupt': 'EtcdMemberDataCorrupt',
  'etcd-bad-certificate': 'EtcdMemberCertificateBroken',
  'etcd-bad-manifest': 'EtcdMemberManifestBroken',
  'etcd-address-change': 'EtcdMemberAddressChanged',
  'operator-degraded': 'OperatorDegraded',
  'host-inspecting': 'BareMetalHostHangs',
  'upgrade-in-progress': 'UpdateUnderWay',
  'etcd-rolling-out': 'EtcdRollOut',
};

const healthy: RecordedFault = { name: 'healthy', inject: async () => {}, revert: async () => {} };

function labFaults(platform: Platform, count: number): RecordedFault[] {
  const masters = Array.from({ length: count }, (_, index) => `master-${index}`);
  const options = { progress: silentProgress() };
  return predictableFaultsOf({ platform, masters }).map((fault) => {
    const node = fault.onlyOn ?? masters[1] ?? 'master-0';
    return {
      name: fault.name,
      cause: platform === 'main' ? causesOnOpenShift[fault.name] : undefined,
      inject: (lab) => fault.break(lab, node, options),
      revert: (lab) => fault.healByForce(lab, node, options),
    };
  });
}

const outages = Object.entries({ ...correctedOutages, ...rolledBackOutages }).map(
  ([name, { inject }]): RecordedFault => ({
    name: name
      .toLowerCase()
      .replaceAll(/^an? |'/g, '')
      .replaceAll(' ', '-'),
    inject: (lab) => on(lab, 'master-0', 'bash', '-ec', inject).then(() => reboot(lab)),
  }),
);

const reported = Object.entries(publicOutages).map(([name, outage]): RecordedFault => ({
  name,
  inject: (lab) => injectOutage(lab, outage),
}));

const scripted = [...REPORTED_FAULTS, ...EARLIER_FAULTS, ...UNFAMILIAR_FAULTS].map(
  (fault): RecordedFault => ({
    name: fault.name,
    cause: fault.cause,
    error: fault.error,
    node: fault.node,
    inject: (lab) => fault.inject(lab),
    revert: (lab) => fault.revert(lab).then(() => waitUntilRecovered(lab)),
  }),
);

/** Every fault that tests can inject, by the lab that it needs. */
export const catalog = {
  'kubeadm-1': [{ ...healthy, inject: recordMaster }, ...labFaults('kubeadm', 1), ...outages, ...reported],
  'kubeadm-3': [healthy, ...labFaults('kubeadm', 3)],
  openshift: [healthy, ...labFaults('main', 3)],
  'no-operators': [healthy, ...scripted],
} satisfies Partial<Record<keyof typeof labs, RecordedFault[]>>;
