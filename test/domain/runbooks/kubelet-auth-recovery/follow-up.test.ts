import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { assessFollowUp } from '../../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import { decide } from '../../../support/decisions.ts';
import { adminSubject, noSigner, present } from '../../../support/kubelet/strategies.ts';
import {
  clientFile,
  healthyObservation,
  incidentOn,
  kubeletOf,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';

/** The state after "admin kubeconfig" once a signer is back: an admin kubeconfig and the node's own certificate. */
function withTemporaryAdmin(node: string, observation: Observation = healthyObservation()): Observation {
  const { kubeconfig } = kubeletOf(observation, node);
  if (kubeconfig.state === 'present')
    Object.assign(kubeconfig, {
      credential: 'client-certificate-data',
      embeddedCommonName: adminSubject.commonName,
      embeddedOrganizations: adminSubject.organizations,
    });
  return observation;
}

test('a kubelet with cluster-admin requires follow-up as soon as a signer is running, and waits until then', () => {
  assert.equal(assessFollowUp(withTemporaryAdmin('master-1'), 'master-1').state, 'owed');
  const withoutSigner = withTemporaryAdmin('master-1');
  noSigner(withoutSigner);
  assert.equal(assessFollowUp(withoutSigner, 'master-1').state, 'waiting');
});

test('finalizing credentials waits while another master cannot authenticate at all', () => {
  const followUp = assessFollowUp(withTemporaryAdmin('master-1', incidentOn('master-2')), 'master-1');
  assert.equal(followUp.state, 'waiting');
  assert.match(followUp.because, /master-2.*first/);
});

test('the health check proposes nothing for a watched node while the signer is down or only rotation is pending', () => {
  const withoutSigner = withTemporaryAdmin('master-1');
  noSigner(withoutSigner);
  const kubelet = kubeletOf(withoutSigner, 'master-1');
  kubelet.adminCredentials = ['/var/lib/kubelet/kubeconfig'];
  kubelet.clientCertificate = present(adminSubject);
  kubelet.clientFiles = [
    clientFile('master-1', { certificate: { ...kubelet.clientFiles[0]!.certificate!, ...adminSubject } }),
  ];
  const verdict = decide(withoutSigner);
  assert.ok(verdict.kind === 'refuse', verdict.because);
  assert.equal(verdict.reason, 'SignerDown');
  const healthy = decide(healthyObservation());
  assert.ok(healthy.kind === 'refuse');
  assert.equal(healthy.reason, 'NodeHealthy');
});

test('a healthy node is watched until its certificate rotates, starting at 70% of the certificate’s lifetime', () => {
  const healthy = healthyObservation();
  const followUp = assessFollowUp(healthy, 'master-1');
  assert.deepEqual([followUp.state, followUp.notBefore], ['watching', '2026-12-13T11:40:30.000Z']);
  assert.equal(assessFollowUp(healthy, 'master-1', followUp.certificate).state, 'watching');
  const before = { serial: 'another', notAfter: secondsAfter(observedAt, 86_400) };
  assert.equal(assessFollowUp(healthy, 'master-1', before).state, 'paid');
});

test('a certificate issued after the previous one expired does not count as a rotation', () => {
  const expired = { serial: 'another', notAfter: secondsAfter(observedAt, -86_400) };
  const followUp = assessFollowUp(healthyObservation(), 'master-1', expired);
  assert.equal(followUp.state, 'watching');
  assert.match(followUp.because, /expired/);
});
