import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  KubeletClass,
  KubeletStatus,
} from '../../../../domain/cluster/kubelet/classification/classes.ts';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { KubeletEvidence, Observation } from '../../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletCsr,
  kubeletOf,
  masterOf,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';

type Change = (kubelet: KubeletEvidence, observation: Observation) => void;

const own = { state: 'present', isSymlink: true, issuer: 'CN=csr-signer', serial: '4F2A' } as const;
const valid = { notBefore: secondsAfter(observedAt, -900), notAfter: secondsAfter(observedAt, 900) };
const expired = { notBefore: secondsAfter(observedAt, -900), notAfter: secondsAfter(observedAt, -1) };
const itself = { commonName: 'system:node:master-1', organizations: ['system:nodes'] };
const admin = { commonName: 'system:admin', organizations: ['system:masters'] };

/** Each case is the incident with one change. */
const broken: [string, KubeletClass | undefined, KubeletStatus, Change][] = [
  ['nothing else is changed', 'bootstrapRejected', 'lost', () => {}],
  [
    'the symlink is dangling',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.clientCertificate = { state: 'dangling', target: 'x.pem' }),
  ],
  [
    'the certificate has expired',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...itself, ...expired }),
  ],
  [
    'the bootstrap kubeconfig is missing',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.bootstrap = { file: { state: 'missing' }, accepted: 'unknown', detail: '' }),
  ],
  [
    'the bootstrap kubeconfig cannot be parsed',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.bootstrap.file = { state: 'unreadable', detail: 'yaml' }),
  ],
  [
    'the bootstrap credential is valid',
    'certificateUnusable',
    'lost',
    (kubelet) => (kubelet.bootstrap.accepted = 'yes'),
  ],
  [
    'the validity of the bootstrap credential is unknown',
    undefined,
    'unknown',
    (kubelet) => (kubelet.bootstrap.accepted = 'unknown'),
  ],
  [
    'the credential cannot be checked because the API is unreachable from the node',
    'hostFault',
    'ailing',
    (kubelet) => {
      kubelet.bootstrap.accepted = 'unknown';
      kubelet.apiFaults!.refused = 9;
    },
  ],
  [
    'its CSR is pending',
    'csrPending',
    'lost',
    (_, observation) => (observation.csrs = known([kubeletCsr('master-1')], '')),
  ],
  [
    'a CSR from an earlier kubelet process is pending',
    'bootstrapRejected',
    'lost',
    (_, observation) =>
      (observation.csrs = known([kubeletCsr('master-1', { createdAt: secondsAfter(observedAt, -130) })], '')),
  ],
  [
    'the CSR of another node is pending',
    'bootstrapRejected',
    'lost',
    (_, observation) => (observation.csrs = known([kubeletCsr('master-2')], '')),
  ],
  [
    'its CSR is approved but not issued',
    'csrNotIssued',
    'lost',
    (_, observation) => (observation.csrs = known([kubeletCsr('master-1', { state: 'Approved' })], '')),
  ],
  [
    'its CSR was denied',
    'csrNotIssued',
    'lost',
    (_, observation) => (observation.csrs = known([kubeletCsr('master-1', { state: 'Denied' })], '')),
  ],
  [
    'the file is corrupt',
    'certificateCorrupt',
    'lost',
    (kubelet) => (kubelet.clientCertificate = { state: 'corrupt', detail: 'no PEM' }),
  ],
  [
    'the file is not a symlink',
    'certificateCorrupt',
    'lost',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...itself, ...valid, isSymlink: false }),
  ],
  [
    'the certificate is an admin certificate',
    'wrongIdentity',
    'lost',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...admin, ...valid }),
  ],
  [
    'the certificate is the node’s but includes system:masters',
    'wrongIdentity',
    'lost',
    (kubelet) =>
      (kubelet.clientCertificate = {
        ...own,
        ...itself,
        ...valid,
        organizations: ['system:nodes', 'system:masters'],
      }),
  ],
  [
    'the certificate is valid',
    'notAuthentication',
    'ailing',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...itself, ...valid }),
  ],
  [
    'the certificate is valid but the API server’s certificate is not trusted',
    'hostFault',
    'ailing',
    (kubelet) => {
      kubelet.clientCertificate = { ...own, ...itself, ...valid };
      kubelet.apiFaults!.certificate = 3;
    },
  ],
  [
    'the clock is ten minutes ahead',
    'hostFault',
    'ailing',
    (kubelet) => (kubelet.nodeTime = secondsAfter(observedAt, 600)),
  ],
  ['the node’s time is invalid', 'hostFault', 'ailing', (kubelet) => (kubelet.nodeTime = 'yesterday')],
  ['the disk is read-only', 'hostFault', 'ailing', (kubelet) => (kubelet.disk.writable = false)],
  [
    'the kubelet is stopped',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.unit.activeState = 'inactive'),
  ],
  ['the kubelet has failed', 'bootstrapRejected', 'lost', (kubelet) => (kubelet.unit.activeState = 'failed')],
  [
    'systemd is about to restart it',
    'bootstrapRejected',
    'lost',
    (kubelet) => (kubelet.unit = { ...kubelet.unit, activeState: 'activating', subState: 'auto-restart' }),
  ],
  ['the API is unreachable', undefined, 'unknown', (_, observation) => apiUnreachable(observation)],
  [
    'the node is unreachable over SSH',
    undefined,
    'unknown',
    (_, observation) => unreachableBySsh(observation, 'master-1'),
  ],
];

for (const [name, expected, standing, change] of broken) {
  test(`an unresponsive kubelet is ${expected ?? 'unknown'} (${standing}) when ${name}`, () => {
    const observation = incidentOn('master-1');
    change(kubeletOf(observation, 'master-1'), observation);
    const seen = classify(masterOf(observation, 'master-1'), observation);
    assert.deepEqual([seen.class, seen.standing], [expected, standing], seen.sentence);
  });
}

/** Each case is a healthy master with one change. */
const working: [string, KubeletClass, KubeletStatus, Change][] = [
  ['nothing is wrong', 'notAuthentication', 'healthy', () => {}],
  [
    'the file is missing from the disk',
    'linkMissing',
    'latent',
    (kubelet) => (kubelet.clientCertificate = { state: 'missing' }),
  ],
  [
    'the file is not a symlink',
    'certificateCorrupt',
    'latent',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...itself, ...valid, isSymlink: false }),
  ],
  [
    'it authenticates as an admin',
    'wrongIdentity',
    'latent',
    (kubelet) => (kubelet.clientCertificate = { ...own, ...admin, ...valid }),
  ],
  [
    'a mirror pod is missing',
    'notAuthentication',
    'ailing',
    (_, observation) => (masterOf(observation, 'master-1').mirrorPods = known([], '')),
  ],
  [
    'its mirror pods cannot be read',
    'notAuthentication',
    'ailing',
    (_, observation) => (masterOf(observation, 'master-1').mirrorPods = unknown('403', '')),
  ],
  ['no manifest was found', 'notAuthentication', 'ailing', (kubelet) => (kubelet.manifests = [])],
  [
    'its Node is not Ready',
    'notAuthentication',
    'ailing',
    (_, observation) => (nodeOf(observation, 'master-1').ready = 'False'),
  ],
  [
    'it started after its last renewal',
    'notAuthentication',
    'healthy',
    (kubelet) => (kubelet.unit.startedAt = secondsAfter(observedAt, -1)),
  ],
];

for (const [name, expected, standing, change] of working) {
  test(`a kubelet that renews its Lease is ${expected} (${standing}) when ${name}`, () => {
    const observation = healthyObservation();
    change(kubeletOf(observation, 'master-1'), observation);
    const seen = classify(masterOf(observation, 'master-1'), observation);
    assert.deepEqual([seen.class, seen.standing], [expected, standing], seen.sentence);
  });
}

test('a kubelet that starts with another node’s certificate is lost immediately, before its Lease expires', () => {
  const observation = healthyObservation();
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.clientCertificate = { ...own, ...itself, ...valid, commonName: 'system:node:master-0' };
  const standing = () => classify(masterOf(observation, 'master-1'), observation).standing;
  assert.equal(standing(), 'latent', 'the file changed while the kubelet was running');
  kubelet.unit.startedAt = secondsAfter(observedAt, -2);
  assert.equal(standing(), 'lost');
});

test('the running kubelet’s CSR is found despite clock skew on its node', () => {
  for (const aheadS of [-240, 0, 240]) {
    const observation = incidentOn('master-1');
    const kubelet = kubeletOf(observation, 'master-1');
    kubelet.bootstrap.accepted = 'yes';
    kubelet.nodeTime = secondsAfter(observedAt, aheadS);
    kubelet.unit.startedAt = secondsAfter(observedAt, aheadS - 120);
    const seen = (createdAgoS: number) => {
      observation.csrs = known(
        [kubeletCsr('master-1', { createdAt: secondsAfter(observedAt, -createdAgoS) })],
        '',
      );
      return classify(masterOf(observation, 'master-1'), observation).class;
    };
    assert.deepEqual([seen(100), seen(140)], ['csrPending', 'certificateUnusable'], `${aheadS} s`);
  }
});

test('the running kubelet’s CSR is found by the API server’s clock, even if the worker’s clock is wrong', () => {
  const observation = incidentOn('master-1');
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.bootstrap.accepted = 'yes';
  if (observation.api.known) observation.api.value.clockAheadMs = -200_000;
  const createdAt = secondsAfter(observedAt, -300);
  kubelet.unit.startedAt = secondsAfter(observedAt, -120);
  observation.csrs = known([kubeletCsr('master-1', { createdAt })], '');
  assert.equal(classify(masterOf(observation, 'master-1'), observation).class, 'csrPending');
});
