import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { VerificationObservation } from '../../../../domain/run/postconditions/kubelet.ts';
import {
  verifyFinalized,
  verifyNodeServing,
  verifyRecovered,
} from '../../../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import {
  healthyObservation,
  kubeletOf,
  masterOf,
  nodeOf,
  observedAt,
  secondsAfter,
  server,
} from '../../../support/observations.ts';

/** A healthy master-1, ten seconds after its kubelet restarted. */
const since = secondsAfter(observedAt, -10);
const expected = { node: 'master-1', server, since };

function recovered(): VerificationObservation {
  const observation = healthyObservation();
  const { mirrorPods, etcd, apiServer } = masterOf(observation, 'master-1');
  assert.ok(mirrorPods.known && etcd.known && apiServer.known);
  for (const pod of mirrorPods.value) pod.statusTime = secondsAfter(observedAt, -6);
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.unit.startedAt = since;
  return {
    kubelet,
    node: nodeOf(observation, 'master-1'),
    mirrorPods: mirrorPods.value,
    etcd: etcd.value,
    apiServer: apiServer.value,
  };
}

function certificateOf({ kubelet }: VerificationObservation) {
  assert.ok(kubelet.clientCertificate.state === 'present');
  return kubelet.clientCertificate;
}

function kubeconfigOf({ kubelet }: VerificationObservation) {
  assert.ok(kubelet.kubeconfig.state === 'present');
  return kubelet.kubeconfig;
}

test('a recovered node with finalized credentials passes every check', () => {
  assert.deepEqual(verifyRecovered(recovered(), expected).missing, []);
  const { proofs, missing } = verifyFinalized(recovered(), expected);
  assert.deepEqual(missing, []);
  assert.equal(proofs.length, 13);
});

const down = { healthy: false, detail: 'connection refused' };

type Change = (seen: VerificationObservation) => unknown;

test('pod status times are corrected for clock skew between the node and the API server', () => {
  const seen = recovered();
  for (const pod of seen.mirrorPods) pod.statusTime = secondsAfter(observedAt, -106);
  assert.match(verifyRecovered(seen, expected).missing.join(), /older than the restart/);
  assert.deepEqual(verifyRecovered(seen, { ...expected, apiAheadMs: -100_000 }).missing, []);
  for (const pod of seen.mirrorPods) pod.statusTime = secondsAfter(observedAt, -6);
  assert.match(verifyRecovered(seen, { ...expected, apiAheadMs: 100_000 }).missing.join(), /older than/);
});

/** Each case fails exactly one check, in both verifications. */
const notRecovered: [string, RegExp, Change][] = [
  [
    'a correct certificate that the API server rejects',
    /system:node:master-1.*: rejected \(Unauthorized\)/,
    ({ kubelet }) => (kubelet.identity = { accepted: 'rejected', detail: 'Unauthorized' }),
  ],
  [
    'a different authenticated identity',
    /kubeconfig as system:node:master-1.*: authenticated as system:admin/,
    ({ kubelet }) => (kubelet.identity.username = 'system:admin'),
  ],
  [
    'an unknown authenticated identity',
    /kubeconfig as system:node:master-1.*: unknown/,
    ({ kubelet }) => (kubelet.identity = { accepted: 'unknown', detail: 'no response' }),
  ],
  [
    'a kubelet that is not running',
    /is running: .*activating/,
    ({ kubelet }) => (kubelet.unit.activeState = 'activating'),
  ],
  [
    'a planted admin certificate',
    /node's identity: .*system:masters/,
    (seen) =>
      Object.assign(certificateOf(seen), { organizations: ['system:masters'], commonName: 'system:admin' }),
  ],
  [
    'system:masters in addition to system:nodes',
    /node's identity: .*system:masters/,
    (seen) => certificateOf(seen).organizations.push('system:masters'),
  ],
  [
    'the certificate of another node',
    /node's identity: .*master-2/,
    (seen) => (certificateOf(seen).commonName = 'system:node:master-2'),
  ],
  ['an unhealthy etcd member', /etcd member .*refused/, (seen) => (seen.etcd = down)],
  ['an unhealthy API server', /API server .*refused/, (seen) => (seen.apiServer = down)],
  ['no certificate', /: it is missing/, ({ kubelet }) => (kubelet.clientCertificate = { state: 'missing' })],
  ['a certificate that is not a symlink', /regular file/, (seen) => (certificateOf(seen).isSymlink = false)],
  ['an expired certificate', /valid from/, (seen) => (certificateOf(seen).notAfter = observedAt)],
  [
    'a certificate that is not valid yet',
    /valid from/,
    (seen) => (certificateOf(seen).notBefore = secondsAfter(observedAt, 1)),
  ],
  [
    'a kubeconfig that points to localhost',
    /points to https:\/\/localhost/,
    (seen) => (kubeconfigOf(seen).server = 'https://localhost:6443'),
  ],
  [
    'a kubeconfig with an embedded certificate',
    /client-certificate-data/,
    (seen) => (kubeconfigOf(seen).credential = 'client-certificate-data'),
  ],
  [
    'a kubeconfig that references another key',
    /references \/tmp\/key/,
    (seen) => (kubeconfigOf(seen).keyPath = '/tmp/key'),
  ],
  ['a kubeconfig that references no key', /references no file/, (seen) => delete kubeconfigOf(seen).keyPath],
  [
    'a Lease that is 41 seconds old',
    /Lease/,
    ({ node }) => (node.leaseRenewedAt = secondsAfter(observedAt, -41)),
  ],
  [
    'a Lease renewed by the previous kubelet process',
    /Lease/,
    ({ node }) => (node.leaseRenewedAt = secondsAfter(since, -1)),
  ],
  ['no Lease', /Lease.*never/, ({ node }) => delete node.leaseRenewedAt],
  ['a Node that is not Ready', /Ready: Unknown/, ({ node }) => (node.ready = 'Unknown')],
  [
    'a stale mirror pod',
    /older than the restart/,
    ({ mirrorPods }) => mirrorPods[0] && (mirrorPods[0].statusTime = secondsAfter(since, -1)),
  ],
  [
    'a mirror pod without status',
    /no status/,
    ({ mirrorPods }) => mirrorPods[0] && delete mirrorPods[0].statusTime,
  ],
  ['a missing mirror pod', /is missing/, ({ mirrorPods }) => mirrorPods.pop()],
  [
    'a mirror pod that is being deleted',
    /being deleted/,
    ({ mirrorPods }) => mirrorPods[0] && (mirrorPods[0].terminating = true),
  ],
  [
    'a mirror pod of another manifest',
    /running manifest/,
    ({ mirrorPods }) => mirrorPods[0] && (mirrorPods[0].configHash = 'other'),
  ],
  [
    'a manifest without a running pod',
    /sandbox/,
    ({ kubelet }) => kubelet.manifests[0] && delete kubelet.manifests[0].runningHash,
  ],
  ['no manifest at all', /no static pod/, ({ kubelet }) => (kubelet.manifests = [])],
];

for (const [name, missing, change] of notRecovered) {
  test(`${name} fails the recovery verification`, () => {
    for (const verify of [verifyRecovered, verifyFinalized]) {
      const seen = recovered();
      change(seen);
      const result = verify(seen, expected);
      assert.equal(result.missing.length, 1);
      assert.match(result.missing[0] ?? '', missing);
    }
  });
}

/** In each case the node has recovered, but its credentials are not finalized. */
const notFinalized: [string, RegExp, Change][] = [
  [
    'the one-hour token left in the bootstrap kubeconfig',
    /expires at/,
    ({ kubelet }) => (kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, 3_000)),
  ],
  [
    'a token left elsewhere',
    /temporary .*backup\/x/,
    ({ kubelet }) => kubelet.temporaryCredentials.push('/backup/x'),
  ],
  [
    'an admin certificate left in pki',
    /system:masters .*pki\/x/,
    ({ kubelet }) => kubelet.adminCredentials.push('/var/lib/kubelet/pki/x'),
  ],
  [
    'no bootstrap kubeconfig',
    /accepted: it is missing/,
    ({ kubelet }) => (kubelet.bootstrap.file = { state: 'missing' }),
  ],
  [
    'a bootstrap kubeconfig that is rejected',
    /rejected \(Unauthorized\)/,
    ({ kubelet }) => Object.assign(kubelet.bootstrap, { accepted: 'rejected', detail: 'Unauthorized' }),
  ],
  [
    'a bootstrap kubeconfig that could not be checked',
    /unknown/,
    ({ kubelet }) => (kubelet.bootstrap.accepted = 'unknown'),
  ],
  [
    'a bootstrap kubeconfig for another server',
    /points to/,
    ({ kubelet }) =>
      kubelet.bootstrap.file.state === 'present' &&
      (kubelet.bootstrap.file.server = 'https://localhost:6443'),
  ],
  [
    'a bootstrap kubeconfig without a token',
    /no node-bootstrapper token/,
    ({ kubelet }) => delete kubelet.bootstrap.tokenSubject,
  ],
  [
    'the token of another account',
    /credential belongs to/,
    ({ kubelet }) => (kubelet.bootstrap.tokenSubject = 'system:serviceaccount:kube-system:admin'),
  ],
];

for (const [name, missing, change] of notFinalized) {
  test(`${name} fails only the verification of finalized credentials`, () => {
    const seen = recovered();
    change(seen);
    assert.deepEqual(verifyRecovered(seen, expected).missing, []);
    const result = verifyFinalized(seen, expected);
    assert.equal(result.missing.length, 1);
    assert.match(result.missing[0] ?? '', missing);
  });
}

test('a bootstrap kubeconfig that requires follow-up is not checked, but everything else is', () => {
  const seen = recovered();
  seen.kubelet.bootstrap.accepted = 'rejected';
  assert.deepEqual(verifyFinalized(seen, { ...expected, bootstrapOwed: true }).missing, []);
  seen.kubelet.adminCredentials.push('/var/lib/kubelet/kubeconfig');
  assert.equal(verifyFinalized(seen, { ...expected, bootstrapOwed: true }).missing.length, 1);
});

test('a node-bootstrapper certificate counts as non-expiring if it is valid for years, but not if it expires tomorrow', () => {
  const seen = recovered();
  delete seen.kubelet.bootstrap.tokenSubject;
  const { file } = seen.kubelet.bootstrap;
  assert.ok(file.state === 'present');
  file.embeddedCommonName = 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper';
  file.embeddedNotAfter = secondsAfter(observedAt, 8 * 365 * 86_400);
  assert.deepEqual(verifyFinalized(seen, expected).missing, []);
  file.embeddedNotAfter = secondsAfter(observedAt, 86_400);
  assert.match(verifyFinalized(seen, expected).missing.join(), /expires at/);
});

test('a node with the wrong identity is verified as serving, but not as recovered', () => {
  const seen = recovered();
  if (seen.kubelet.clientCertificate.state === 'present')
    seen.kubelet.clientCertificate.organizations = ['system:masters'];
  assert.deepEqual(verifyNodeServing(seen, expected).missing, []);
  assert.equal(verifyRecovered(seen, expected).missing.length, 1);
});

test('pod statuses may predate the restart only if the node stayed Ready throughout', () => {
  const seen = recovered();
  for (const pod of seen.mirrorPods) pod.statusTime = secondsAfter(since, -3_000);
  seen.node.readySince = secondsAfter(since, -9_000);
  assert.deepEqual(verifyRecovered(seen, expected).missing, []);
  seen.node.readySince = secondsAfter(since, 5);
  assert.match(verifyRecovered(seen, expected).missing.join(), /older than the restart/);
});

test('a recreated pod on a node that stayed Ready is not verified until the kubelet writes its status', () => {
  const seen = recovered();
  seen.node.readySince = secondsAfter(since, -9_000);
  delete seen.mirrorPods[0]!.statusTime;
  assert.match(verifyRecovered(seen, expected).missing.join(), /no status/);
});

test('a status from the same second as the restart is not considered older', () => {
  const seen = recovered();
  for (const pod of seen.mirrorPods) pod.statusTime = since;
  const result = verifyRecovered(seen, { ...expected, since: secondsAfter(since, 0.4) });
  assert.deepEqual(result.missing, []);
});
