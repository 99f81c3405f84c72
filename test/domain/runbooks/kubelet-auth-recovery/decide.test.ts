import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { type Change, decide, decideChanged, named } from '../../../support/decisions.ts';
import {
  healthyObservation,
  incidentOn,
  kubeletCsr,
  kubeletOf,
  masterOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
  unresponsiveNode,
} from '../../../support/observations.ts';

test('the incident gets a plan, whether the node is named or not', () => {
  for (const change of [{}, named('master-1')]) {
    const verdict = decide(incidentOn('master-1'), change);
    assert.equal(verdict.kind, 'proceed');
    assert.equal(verdict.kind === 'proceed' && verdict.plan.target, 'master-1');
  }
});

/** Cases that resemble those in refusals.test.ts but are not a reason to refuse. */
const accepted: [string, Change][] = [
  ['the bootstrap kubeconfig is missing', (_, kubelet) => (kubelet.bootstrap.file = { state: 'missing' })],
  [
    'the certificate symlink is dangling',
    (_, kubelet) => (kubelet.clientCertificate = { state: 'dangling', target: 'gone.pem' }),
  ],
  [
    'one older CSR is still pending',
    (observation) =>
      (observation.csrs = known(
        [kubeletCsr('master-1', { createdAt: secondsAfter(observedAt, -9_000) })],
        '',
      )),
  ],
  [
    'two CSRs of another node are pending',
    (observation) => (observation.csrs = known([kubeletCsr('master-2'), kubeletCsr('master-2')], '')),
  ],
  [
    'the credential belongs to an account that cannot create CSRs',
    (_, kubelet) =>
      Object.assign(kubelet.bootstrap, { accepted: 'forbidden', tokenSubject: 'system:serviceaccount:x:y' }),
  ],
  [
    'systemd is about to restart the kubelet',
    (_, kubelet) => Object.assign(kubelet.unit, { activeState: 'activating', subState: 'auto-restart' }),
  ],
  [
    'its own etcd is unhealthy',
    (observation) => (masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: '503' }, '')),
  ],
  [
    'the observation is nine minutes old',
    (_, __, decision) => (decision.now = secondsAfter(observedAt, 540)),
  ],
];

for (const [name, change] of accepted) {
  test(`the incident gets a plan although ${name}`, () => {
    const verdict = decideChanged(change);
    assert.equal(verdict.kind, 'proceed', verdict.because);
  });
}

test('the run waits for a CSR that is being issued', () => {
  const observation = incidentOn('master-1');
  observation.csrs = known([kubeletCsr('master-1', { state: 'Approved' })], '');
  const verdict = decide(observation);
  assert.deepEqual([verdict.kind, verdict.kind === 'wait' && verdict.reason], ['wait', 'CsrBeingIssued']);
});

test('the run waits for an API server that has just started on another master', () => {
  const observation = incidentOn('master-1');
  const other = masterOf(observation, 'master-0');
  other.apiServer = known({ healthy: false, detail: 'connection refused' }, '');
  const outcomeAfter = (seconds: number) => {
    if (other.mirrorPods.known)
      for (const pod of other.mirrorPods.value) pod.statusTime = secondsAfter(observedAt, -seconds);
    const verdict = decide(observation);
    return verdict.kind === 'proceed' ? verdict.kind : verdict.reason;
  };
  assert.equal(outcomeAfter(20), 'ApiServerStarting');
  assert.equal(outcomeAfter(600), 'OtherMasterUnhealthy');
});

test('a healthy cluster has nothing to recover, named or not', () => {
  for (const change of [{}, named('master-1')]) {
    const verdict = decide(healthyObservation(), change);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeHealthy');
  }
});

test('with no node named and no credential lost, the refusal is about the unhealthy node', () => {
  const observation = healthyObservation();
  kubeletOf(observation, 'master-2').unit.activeState = 'failed';
  const verdict = decide(observation);
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'KubeletStopped');
  assert.match(verdict.because, /master-2/);
});

test('of several unhealthy nodes, the refusal is about the node that is not Ready', () => {
  const observation = healthyObservation();
  kubeletOf(observation, 'master-0').adminCredentials.push('/var/lib/kubelet/pki/x');
  masterOf(observation, 'master-0').mirrorPods = known([], '');
  masterOf(unreachableBySsh(observation, 'master-2'), 'master-2').node = known(unresponsiveNode(), '');
  const verdict = decide(observation);
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NodeUnreachable');
  assert.match(verdict.because, /^master-2/);
});

test("a refusal quotes SSH's error once, and ends with one period", () => {
  const observation = incidentOn('master-1');
  const why = 'master-1 is unreachable via ssh: exit code 255: Host key verification failed.';
  masterOf(observation, 'master-1').kubelet = unknown(why, '', 'NodeUnreachable');
  assert.equal(decide(observation).because, `master-1 could not be inspected: ${why}`);
});

test('the other masters are checked before the fault class, so no fix is suggested on an unhealthy control plane', () => {
  const observation = incidentOn('master-1');
  kubeletOf(observation, 'master-1').bootstrap.accepted = 'yes';
  masterOf(observation, 'master-0').apiServer = known({ healthy: false, detail: '503' }, '');
  const verdict = decide(observation);
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'OtherMasterUnhealthy');
});
