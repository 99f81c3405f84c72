import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { assessFollowUp } from '../../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import { decide } from '../../../support/decisions.ts';
import { adminSubject, noSigner, present } from '../../../support/ladder.ts';
import {
  clientFile,
  healthyObservation,
  incidentOn,
  kubeletOf,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';

/** The state after "admin kubeconfig" once a signer is back: an admin kubeconfig and the node's own certificate. */
function lentTo(node: string, observation: Observation = healthyObservation()): Observation {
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
  assert.equal(assessFollowUp(lentTo('master-1'), 'master-1').state, 'owed');
  const unsigned = lentTo('master-1');
  noSigner(unsigned);
  assert.equal(assessFollowUp(unsigned, 'master-1').state, 'waiting');
});

test('finalizing credentials waits while another master cannot authenticate at all', () => {
  const debt = assessFollowUp(lentTo('master-1', incidentOn('master-2')), 'master-1');
  assert.equal(debt.state, 'waiting');
  assert.match(debt.because, /master-2 cannot authenticate at all and must be recovered first/);
});

test('the health check proposes nothing for a watched node while the signer is down or only rotation is pending', () => {
  const unsigned = lentTo('master-1');
  noSigner(unsigned);
  const kubelet = kubeletOf(unsigned, 'master-1');
  kubelet.adminCredentials = ['/var/lib/kubelet/kubeconfig'];
  kubelet.clientCertificate = present(adminSubject);
  kubelet.clientFiles = [
    clientFile('master-1', { certificate: { ...kubelet.clientFiles[0]!.certificate!, ...adminSubject } }),
  ];
  const verdict = decide(unsigned);
  assert.ok(verdict.kind === 'refuse', verdict.because);
  assert.equal(verdict.reason, 'SignerDown');
  const healthy = decide(healthyObservation());
  assert.ok(healthy.kind === 'refuse');
  assert.equal(healthy.reason, 'NodeHealthy');
});

test('a healthy node is watched until its certificate rotates, starting at 70% of the certificate’s lifetime', () => {
  const healthy = healthyObservation();
  const debt = assessFollowUp(healthy, 'master-1');
  assert.deepEqual([debt.state, debt.notBefore], ['watching', '2026-12-13T11:40:30.000Z']);
  assert.equal(assessFollowUp(healthy, 'master-1', debt.certificate).state, 'watching');
  const before = { serial: 'another', notAfter: secondsAfter(observedAt, 86_400) };
  assert.equal(assessFollowUp(healthy, 'master-1', before).state, 'paid');
});

test('a certificate issued after the previous one expired does not count as a rotation', () => {
  const ended = { serial: 'another', notAfter: secondsAfter(observedAt, -86_400) };
  const debt = assessFollowUp(healthyObservation(), 'master-1', ended);
  assert.equal(debt.state, 'watching');
  assert.match(debt.because, /after the previous one expired/);
});
