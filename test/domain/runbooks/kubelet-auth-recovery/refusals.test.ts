import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { kubeletRefusals } from '../../../../domain/runbooks/kubelet-auth-recovery/refusals.ts';
import { type Change, decideChanged, named } from '../../../support/decisions.ts';
import { blocker } from '../../../support/faults/rhcos.ts';
import { withKubeadmKubelets } from '../../../support/kubelet/kubeadm.ts';
import { leavePaused } from '../../../support/leftovers.ts';
import {
  apiUnreachable,
  kubeletCsr,
  kubeletOf,
  masterOf,
  nodeOf,
  observedAt,
  scripts,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';

/** Each case is the incident on master-1 plus one change. Similar cases that are accepted are in decide.test.ts. */
const refused: [string, string, Change][] = [
  [
    'the CA of a kubeadm cluster has expired',
    'CannotSignOnNode',
    (observation, kubelet) => {
      withKubeadmKubelets(observation);
      kubelet.issuer = { state: 'expired', fault: 'the CA certificate has expired' };
    },
  ],
  ['etcd would start empty', 'EtcdWouldStartEmpty', (_, kubelet) => (kubelet.etcdWouldStartEmpty = true)],
  ['another unit blocks the kubelet', 'UnitBlocked', (_, kubelet) => (kubelet.blocker = blocker)],
  ['the API is unreachable', 'ApiUnreachable', (observation) => apiUnreachable(observation)],
  [
    'the API server is too old to report a kubelet’s identity',
    'EvidenceIncomplete',
    (observation) => observation.api.known && (observation.api.value.version = 'v1.27.16'),
  ],
  [
    'the API server does not report its version',
    'EvidenceIncomplete',
    (observation) => observation.api.known && (observation.api.value.version = ''),
  ],
  [
    'the observation is eleven minutes old',
    'EvidenceIncomplete',
    (_, __, decision) => (decision.now = secondsAfter(observedAt, 660)),
  ],
  [
    'the observation is from the future',
    'EvidenceIncomplete',
    (_, __, decision) => (decision.now = secondsAfter(observedAt, -660)),
  ],
  [
    'the named node is not in the inventory',
    'UnknownNode',
    (_, __, decision) => Object.assign(decision, named('worker-0')),
  ],
  [
    'a different, healthy node is named',
    'NodeHealthy',
    (_, __, decision) => Object.assign(decision, named('master-0')),
  ],
  ['it is not a master', 'NotAMaster', (observation) => (nodeOf(observation, 'master-1').isMaster = false)],
  [
    'its Node cannot be read',
    'EvidenceIncomplete',
    (observation) => (masterOf(observation, 'master-1').node = unknown('Forbidden', '')),
  ],
  [
    'the node is unreachable over SSH',
    'NodeUnreachable',
    (observation) => unreachableBySsh(observation, 'master-1'),
  ],
  [
    'SSH works but the script fails',
    'EvidenceIncomplete',
    (observation) => (masterOf(observation, 'master-1').kubelet = unknown('no marker', '', 'OutcomeUnknown')),
  ],
  [
    'the kubelet is stopped and has no kubeconfig',
    'KubeletStopped',
    (_, kubelet) => {
      kubelet.unit.activeState = 'inactive';
      kubelet.kubeconfig = { state: 'missing' };
    },
  ],
  [
    'the validity of the credential is unknown',
    'EvidenceIncomplete',
    (_, kubelet) => (kubelet.bootstrap.accepted = 'unknown'),
  ],
  [
    'the manifest of a running static pod was moved away',
    'ManifestChanged',
    (_, kubelet) => kubelet.orphanPods.push({ namespace: 'openshift-etcd', name: 'etcd-master-1' }),
  ],
  [
    'a manifest was edited after its pod was started',
    'ManifestChanged',
    (_, kubelet) => Object.assign(kubelet.manifests[0] ?? {}, { writtenSince: true }),
  ],
  ['the disk is read-only', 'NotAnAuthenticationFault', (_, kubelet) => (kubelet.disk.writable = false)],
  [
    'cpr can create neither a token nor a CSR',
    'PowersMissing',
    (observation) =>
      observation.powers.known &&
      Object.assign(observation.powers.value, { mintBootstrapToken: false, fileRequests: false }),
  ],
  [
    'cpr cannot approve CSRs and break-glass was not requested',
    'PowersMissing',
    (observation) => observation.powers.known && (observation.powers.value.approveRequests = false),
  ],
  [
    'the API server on another master is unhealthy',
    'OtherMasterUnhealthy',
    (observation) =>
      (masterOf(observation, 'master-0').apiServer = known({ healthy: false, detail: '500' }, '')),
  ],
  [
    'etcd on another master is unknown',
    'OtherMasterUnknown',
    (observation) => (masterOf(observation, 'master-0').etcd = unknown('timed out', '')),
  ],
  [
    'another master is unreachable',
    'OtherMasterUnknown',
    (observation) => unreachableBySsh(observation, 'master-2'),
  ],
  [
    'another master is unresponsive and its kubelet could not be inspected',
    'OtherMasterUnknown',
    (observation) => {
      nodeOf(observation, 'master-2').ready = 'Unknown';
      masterOf(observation, 'master-2').kubelet = unknown('cut after 10 s', '');
    },
  ],
  [
    'the MachineHealthChecks cannot be read',
    'EvidenceIncomplete',
    (observation) => (observation.platform.remediators = unknown('HTTP 403: Forbidden', '')),
  ],
  [
    'a health check may reboot another master at any moment',
    'OtherMasterUnhealthy',
    (observation) => {
      leavePaused(observation);
      const { remediators } = observation.platform;
      if (remediators.known) remediators.value[0]!.remediates = ['master-0'];
    },
  ],
  ['the inventory lists only two masters', 'OtherMasterUnknown', (observation) => observation.masters.pop()],
  [
    'the controller-manager is down',
    'SignerDown',
    (observation) => observation.signer.known && (observation.signer.value.alive = false),
  ],
  [
    'the status of the controller-manager is unknown',
    'SignerDown',
    (observation) => (observation.signer = unknown('Forbidden', '')),
  ],
  [
    'the CSRs cannot be read',
    'EvidenceIncomplete',
    (observation) => (observation.csrs = unknown('Forbidden', '')),
  ],
  [
    'two pending CSRs match',
    'TwoMatchingCsrs',
    (observation) =>
      (observation.csrs = known([kubeletCsr('master-1'), kubeletCsr('master-1', { uid: 'other' })], '')),
  ],
  [
    'its CSR was denied',
    'ClassNotSupported',
    (observation, kubelet) => {
      forbidCsrCreation(observation);
      kubelet.bootstrap.accepted = 'yes';
      observation.csrs = known([kubeletCsr('master-1', { state: 'Denied' })], '');
    },
  ],
  [
    'the bootstrap kubeconfig cannot be parsed',
    'ClassNotSupported',
    (_, kubelet) => (kubelet.bootstrap.file = { state: 'unreadable', detail: 'yaml' }),
  ],
  [
    'node-bootstrapper is forbidden and cpr cannot create a CSR',
    'ClassNotSupported',
    (observation, kubelet) => {
      forbidCsrCreation(observation);
      kubelet.bootstrap.accepted = 'forbidden';
    },
  ],
  [
    'an admin credential is in a file that cpr does not manage',
    'ClassNotSupported',
    (_, kubelet) => kubelet.adminCredentials.push('/var/lib/kubelet/config-copy'),
  ],
  [
    'an unreadable certificate is in the kubelet’s directory',
    'ClassNotSupported',
    (_, kubelet) =>
      kubelet.adminCredentials.push(
        '/var/lib/kubelet/pki/kubelet-client-x.pem (a certificate that cannot be read)',
      ),
  ],
  [
    'both the kubeconfig and the bootstrap kubeconfig are missing',
    'EndpointMismatch',
    (_, kubelet) => {
      kubelet.kubeconfig = { state: 'missing' };
      kubelet.bootstrap.file = { state: 'missing' };
    },
  ],
  [
    'the kubeconfig points to a different server than those of the other masters',
    'EndpointMismatch',
    (_, kubelet) =>
      kubelet.kubeconfig.state === 'present' && (kubelet.kubeconfig.server = 'https://localhost:6443'),
  ],
  [
    'the kubeconfig has no CA',
    'EndpointMismatch',
    (_, kubelet) => kubelet.kubeconfig.state === 'present' && (kubelet.kubeconfig.caSha256 = 'missing'),
  ],
  [
    'the kubeconfig overrides the TLS server name',
    'EndpointMismatch',
    (_, kubelet) =>
      kubelet.kubeconfig.state === 'present' && (kubelet.kubeconfig.tlsServerName = 'localhost'),
  ],
  [
    'the other masters use different servers',
    'EndpointMismatch',
    (observation) => {
      const { kubeconfig } = kubeletOf(observation, 'master-2');
      if (kubeconfig.state === 'present') kubeconfig.server = 'https://10.0.0.9:6443';
    },
  ],
  [
    'cpr cannot read the bootstrap secret',
    'BootstrapSecretMissing',
    (observation) => {
      forbidCsrCreation(observation);
      observation.bootstrapSecret = unknown('secrets is forbidden', '', 'ApiForbidden');
    },
  ],
  [
    // "manual CSR" would apply, but a failed read does not justify a riskier strategy.
    'reading the bootstrap secret times out',
    'EvidenceIncomplete',
    (observation) => (observation.bootstrapSecret = unknown('timed out', '', 'ApiUnreachable')),
  ],
  [
    'the bootstrap secret has no token',
    'BootstrapSecretMissing',
    (observation) => {
      forbidCsrCreation(observation);
      if (observation.bootstrapSecret.known) observation.bootstrapSecret.value.hasToken = false;
    },
  ],
  [
    'the bootstrap secret is marked invalid',
    'BootstrapSecretMissing',
    (observation) => {
      forbidCsrCreation(observation);
      if (observation.bootstrapSecret.known) observation.bootstrapSecret.value.invalidSince = '2026-01-01';
    },
  ],
  ['the disk is full', 'NoRoomForBackup', (_, kubelet) => (kubelet.disk.freeBytes = 1_000_000)],
  [
    'the worker reports no hash for a script',
    'EvidenceIncomplete',
    (_, __, decision) => (decision.scripts = { ...scripts, 'restart-kubelet.sh': '' }),
  ],
  ['the run ID is not path-safe', 'EvidenceIncomplete', (_, __, decision) => (decision.runId = '../etc')],
];

/** Rules out the "manual CSR" strategy. */
function forbidCsrCreation({ powers }: Observation): void {
  if (powers.known) powers.value.fileRequests = false;
}

for (const [name, reason, change] of refused) {
  test(`the incident is refused as ${reason} when ${name}`, () => {
    const verdict = decideChanged(change);
    assert.equal(verdict.kind === 'refuse' ? verdict.reason : verdict.kind, reason, verdict.because);
    assert.ok(verdict.evidence.length > 0, 'a refusal has evidence');
    assert.ok(verdict.kind === 'refuse' && verdict.handOver.includes(`cpr explain ${reason}`));
    assert.match(verdict.because, /^[^.]*\S.*\.$/, 'one sentence');
  });
}

test('every refusal except the workflow’s own is covered by a case above', () => {
  const reached = new Set<string>([...refused.map(([, reason]) => reason), 'ApprovalsNotConfigured']);
  assert.deepEqual(
    Object.keys(kubeletRefusals).filter((reason) => !reached.has(reason)),
    [],
  );
});
