import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import {
  healthyObservation,
  kubeletOf,
  masterOf,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';

test('a Lease renewed by the previous kubelet process does not show that this process is authenticated', () => {
  const observation = healthyObservation();
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.clientCertificate = { state: 'missing' };
  kubelet.clientFiles = [];
  kubelet.bootstrap.accepted = 'rejected';
  kubelet.unit.startedAt = secondsAfter(observedAt, -2);
  assert.equal(classify(masterOf(observation, 'master-1'), observation).class, 'bootstrapRejected');
});

test('a renewal within the second of the start does not show that a rejected kubelet is authenticated', () => {
  const observation = healthyObservation();
  const kubelet = kubeletOf(observation, 'master-1');
  const { node } = masterOf(observation, 'master-1');
  assert.ok(node.known);
  kubelet.identity = { accepted: 'rejected', detail: 'Unauthorized' };
  kubelet.unit.startedAt = secondsAfter(observedAt, -10);
  const standings = [-9.5, -9].map((seconds) => {
    node.value.leaseRenewedAt = secondsAfter(observedAt, seconds);
    return classify(masterOf(observation, 'master-1'), observation).standing;
  });
  assert.deepEqual(standings, ['lost', 'latent']);
});

for (const [activeState, subState] of [
  ['activating', 'auto-restart'],
  ['active', 'running'],
]) {
  test(`without a certificate, a renewal within the second of the start proves nothing (${subState})`, () => {
    const observation = healthyObservation();
    const kubelet = kubeletOf(observation, 'master-1');
    const { node } = masterOf(observation, 'master-1');
    assert.ok(node.known);
    kubelet.clientCertificate = { state: 'missing' };
    kubelet.clientFiles = [];
    kubelet.bootstrap.accepted = 'rejected';
    kubelet.identity = { accepted: 'unknown', detail: 'no client certificate' };
    const startedAt = secondsAfter(observedAt, -3);
    Object.assign(kubelet.unit, { activeState, subState, startedAt });
    node.value.leaseRenewedAt = secondsAfter(observedAt, -2.97);
    const found = classify(masterOf(observation, 'master-1'), observation);
    assert.deepEqual([found.standing, found.class], ['lost', 'bootstrapRejected']);
  });
}

test('a kubelet that runs as cluster-admin does not count as down between its first two renewals', () => {
  const observation = healthyObservation();
  observation.platformName = 'kubeadm';
  const kubelet = kubeletOf(observation, 'master-1');
  const { node } = masterOf(observation, 'master-1');
  assert.ok(node.known);
  Object.assign(kubelet.kubeconfig, {
    credential: 'client-certificate-data',
    embeddedOrganizations: ['kubeadm:cluster-admins'],
    embeddedCommonName: 'kubernetes-admin',
    embeddedNotAfter: secondsAfter(observedAt, 86_400),
  });
  kubelet.identity = { accepted: 'unknown', detail: 'it contains cluster-admin' };
  kubelet.unit.startedAt = secondsAfter(observedAt, -11);
  const found = [-10.5, -0.5].map((seconds) => {
    node.value.leaseRenewedAt = secondsAfter(observedAt, seconds);
    const { standing, class: kind } = classify(masterOf(observation, 'master-1'), observation);
    return [standing, kind];
  });
  assert.deepEqual(found, [
    ['latent', 'wrongIdentity'],
    ['latent', 'wrongIdentity'],
  ]);
});

for (const [subState, startedAt] of [
  ['auto-restart', secondsAfter(observedAt, -3600)],
  // systemd clears the start time until it runs the next process.
  ['start-pre', undefined],
  ['start', secondsAfter(observedAt, -3)],
] as const) {
  test(`a kubelet with a corrupt certificate does not work while its unit is in ${subState}`, () => {
    const observation = healthyObservation();
    const kubelet = kubeletOf(observation, 'master-1');
    const { node } = masterOf(observation, 'master-1');
    assert.ok(node.known);
    kubelet.clientCertificate = { state: 'corrupt', detail: 'the file is empty' };
    kubelet.clientFiles = [];
    kubelet.identity = { accepted: 'unknown', detail: 'no client certificate' };
    Object.assign(kubelet.unit, { activeState: 'activating', subState, startedAt });
    node.value.leaseRenewedAt = secondsAfter(observedAt, -2.97);
    const found = classify(masterOf(observation, 'master-1'), observation);
    assert.deepEqual([found.standing, found.class], ['lost', 'certificateCorrupt']);
  });
}

test('the evidence does not claim that a restarting kubelet has never started', () => {
  const observation = healthyObservation();
  const { unit } = kubeletOf(observation, 'master-1');
  Object.assign(unit, {
    activeState: 'activating',
    subState: 'start-pre',
    startedAt: undefined,
    restarts: 7,
  });
  const { evidence } = classify(masterOf(observation, 'master-1'), observation);
  assert.match(evidence.map(({ fact }) => fact).join(), /activating\/start-pre, no start time, restarts 7/);
});
