import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { type Change, decide, decideChanged } from '../../../support/decisions.ts';
import {
  healthyObservation,
  incidentOn,
  kubeletOf,
  laterObservation,
  scripts,
} from '../../../support/observations.ts';

function moved(change: Change): boolean {
  const verdict = decideChanged(change);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return JSON.stringify(verdict.plan.steps.find(({ id }) => id === 'restart')).includes('moved to');
}

function digest(observation: Observation): string {
  const verdict = decide(observation);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict.kind === 'proceed' ? verdict.digest : '';
}

test('two observations of the same fault, minutes apart, give the same digest', () => {
  const observation = incidentOn('master-1');
  for (const seconds of [7, 60, 301, 3_600]) {
    const later = laterObservation(observation, seconds);
    assert.notDeepEqual(later, observation);
    assert.equal(digest(later), digest(observation));
  }
});

const drifts: [string, Change][] = [
  [
    'the bootstrap kubeconfig',
    (_, kubelet) =>
      kubelet.bootstrap.file.state === 'present' && (kubelet.bootstrap.file.sha256 = 'd'.repeat(64)),
  ],
  [
    'the kubeconfig',
    (_, kubelet) => kubelet.kubeconfig.state === 'present' && (kubelet.kubeconfig.sha256 = 'd'.repeat(64)),
  ],
  [
    'the CA',
    (_, kubelet) => kubelet.kubeconfig.state === 'present' && (kubelet.kubeconfig.caSha256 = 'd'.repeat(64)),
  ],
  [
    'the certificate file',
    (_, kubelet) => (kubelet.clientCertificate = { state: 'dangling', target: 'gone.pem' }),
  ],
  [
    'a script',
    (_, __, decision) => (decision.scripts = { ...scripts, 'restart-kubelet.sh': 'd'.repeat(64) }),
  ],
  [
    'the rollback script',
    (_, __, decision) => (decision.scripts = { ...scripts, 'restore-kubelet.sh': 'd'.repeat(64) }),
  ],
  ['the run', (_, __, decision) => (decision.runId = 'r2')],
];

for (const [what, change] of drifts) {
  test(`the digest changes when ${what} changes`, () => {
    const verdict = decideChanged(change);
    assert.ok(verdict.kind === 'proceed', verdict.because);
    assert.notEqual(verdict.digest, digest(incidentOn('master-1')));
  });
}

test('the plan says that a certificate is moved only if the script moves it', () => {
  assert.equal(
    moved((_, kubelet) => (kubelet.clientCertificate = { state: 'dangling', target: 'gone.pem' })),
    true,
  );
  assert.equal(
    moved(() => undefined),
    false,
  );
  const expired = kubeletOf(healthyObservation(), 'master-1').clientCertificate;
  assert.ok(expired.state === 'present');
  expired.notAfter = '2026-01-01T00:00:00.000Z';
  assert.equal(
    moved((_, kubelet) => (kubelet.clientCertificate = expired)),
    false,
  );
});

test('the plan shows a certificate’s subject and expiry, and does not call a valid certificate expired', () => {
  const { clientCertificate } = kubeletOf(healthyObservation(), 'master-1');
  assert.ok(clientCertificate.state === 'present');
  const foreign = { ...clientCertificate, commonName: 'system:node:master-2', isSymlink: false };
  const verdict = decideChanged((_, kubelet) => (kubelet.clientCertificate = foreign));
  assert.ok(verdict.kind === 'proceed', verdict.because);
  const changes = verdict.plan.steps.flatMap((step) => step.changes);
  const { from } = changes.find(({ what }) => what.endsWith('kubelet-client-current.pem'))!;
  assert.equal(
    from,
    `a regular file: O=system:nodes, CN=system:node:master-2, serial 4F2A, valid until ${foreign.notAfter}`,
  );
});

test('the "new bootstrap token" plan has one irreversible step and its point of no return at the restart', () => {
  const verdict = decide(incidentOn('master-1'));
  assert.ok(verdict.kind === 'proceed');
  const { plan } = verdict;
  assert.deepEqual(
    plan.steps.map(({ id, risk, pointOfNoReturn }) => [id, risk, pointOfNoReturn ?? false]),
    [
      ['backup', 'reversible', false],
      ['bootstrap', 'reversible', false],
      ['restart', 'reversible', true],
      ['approve-csr', 'irreversible', false],
      ['verify', 'reversible', false],
      ['graduate', 'reversible', false],
      ['verify-graduated', 'reversible', false],
      ['follow-up', 'reversible', false],
    ],
  );
  const params = planOf<KubeletPlan>('KubeletAuthRecovery', plan).pins;
  assert.deepEqual(params.csr, {
    requester: 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper',
    commonName: 'system:node:master-1',
    organizations: ['system:nodes'],
    usages: ['digital signature', 'client auth', 'key encipherment'],
  });
  assert.equal(params.bootstrapSha256, 'b0'.repeat(32));
});

test('a plan without a bootstrap kubeconfig is bound to its absence', () => {
  const observation = incidentOn('master-1');
  kubeletOf(observation, 'master-1').bootstrap.file = { state: 'missing' };
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assert.equal(planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan).pins.bootstrapSha256, 'missing');
});
