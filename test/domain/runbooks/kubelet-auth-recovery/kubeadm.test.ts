import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { KubeletEvidence, Observation } from '../../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { verifyFinalized } from '../../../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { decide } from '../../../support/decisions.ts';
import { crashLoop, withKubeadmKubelets } from '../../../support/kubelet/kubeadm.ts';
import { older, present } from '../../../support/kubelet/strategies.ts';
import {
  healthyObservation,
  kubeletOf,
  masterOf,
  nodeOf,
  observedAt,
  scripts,
  secondsAfter,
} from '../../../support/observations.ts';

const node = 'master-1';
const day = 86_400;
type Change = (kubelet: KubeletEvidence, observation: Observation) => unknown;

function observe(...changes: Change[]): Observation {
  const observation = withKubeadmKubelets(healthyObservation());
  for (const change of changes) change(kubeletOf(observation, node), observation);
  return observation;
}

function verdictOn(observation: Observation, breakGlass = false) {
  return decide(observation, {
    scripts: { ...scripts, 'issue-kubelet-certificate.sh': 'c1'.repeat(32) },
    request: { cluster: 'lab', requester: 'anna', origin: 'cli', breakGlass },
  });
}

function planOn(observation: Observation): KubeletPlan {
  const verdict = verdictOn(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  return planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan);
}

const down: Change = (_, observation) => crashLoop(observation, node);
const missing: Change = (kubelet) =>
  Object.assign(kubelet, { clientCertificate: { state: 'missing' }, clientFiles: [] });
const corrupt: Change = (kubelet) => (kubelet.clientCertificate = { state: 'corrupt', detail: '' });
const external: Change = (kubelet) => (kubelet.issuer = { state: 'external', fault: 'the CA is external' });
const embedded =
  (days: number, embeddedCommonName = `system:node:${node}`, group = 'system:nodes'): Change =>
  ({ kubeconfig }) =>
    Object.assign(kubeconfig, {
      credential: 'client-certificate-data',
      certificatePath: undefined,
      keyPath: undefined,
      embeddedCommonName,
      embeddedOrganizations: [group],
      embeddedNotAfter: secondsAfter(observedAt, days * day),
    });

for (const [what, ...changes] of [
  ['no bootstrap kubeconfig, and a server of its own'],
  ['an embedded certificate', embedded(200)],
  ['an embedded certificate and no rotation', embedded(200), missing],
] as [string, ...Change[]][]) {
  test(`a kubeadm kubelet with ${what} is healthy`, () => {
    assert.deepEqual(diagnose(observe(...changes), known({ runs: [], leaseWatched: false }, '')), []);
  });
}

const faults: [string, string, RegExp, ...Change[]][] = [
  ['a lost certificate', 'lost bootstrapRejected', /missing.*no bootstrap/, down, missing],
  [
    'an expired certificate',
    'lost bootstrapRejected',
    /is expired/,
    down,
    (kubelet) => (kubelet.clientCertificate = present({ notAfter: observedAt })),
  ],
  [
    'a corrupt certificate',
    'lost certificateCorrupt',
    /is corrupt/,
    down,
    (kubelet) => (kubelet.clientCertificate = { state: 'corrupt', detail: '' }),
  ],
  [
    'a lost kubelet.conf',
    'lost bootstrapRejected',
    /kubelet\.conf is missing/,
    down,
    (kubelet) => (kubelet.kubeconfig = { state: 'missing' }),
  ],
  [
    'an expired embedded certificate',
    'lost bootstrapRejected',
    /embedded in .*kubelet\.conf and expired/,
    down,
    embedded(-1),
  ],
  ['a certificate that is only in memory', 'latent linkMissing', /still works/, missing],
  ['an embedded certificate that expires soon', 'latent linkMissing', /not rotated/, embedded(29)],
  [
    'a copy of admin.conf',
    'latent wrongIdentity',
    /kubeadm:cluster-admins/,
    embedded(200, 'kubernetes-admin', 'kubeadm:cluster-admins'),
  ],
];

for (const [what, expected, sentence, ...changes] of faults) {
  test(`${what} is repaired with the local CA, in kubeadm's terms`, () => {
    const observation = observe(...changes);
    const seen = classify(masterOf(observation, node), observation);
    assert.equal(`${seen.standing} ${seen.class}`, expected);
    assert.match(seen.sentence, sentence);
    const plan = planOn(observation);
    assert.deepEqual(
      plan.steps.map(({ id }) => id),
      ['backup', 'sign-certificate', 'restart', 'verify', 'verify-graduated', 'follow-up'],
    );
    assert.deepEqual(
      plan.steps.filter((step) => step.pointOfNoReturn).map(({ id }) => id),
      ['sign-certificate'],
    );
    const { pins: _, ...shown } = plan;
    assert.doesNotMatch(
      JSON.stringify([shown, seen]),
      /openshift|(kubelet|kubernetes)\/kubeconfig|long-lived/i,
    );
  });
}

const changed = (...changes: Change[]) =>
  planOn(observe(down, ...changes)).steps[1]?.changes.map(({ what }) => what.split('/').at(-1));

test('the plan changes kubelet.conf only if it does not reference the rotated file', () => {
  assert.deepEqual(changed(missing), ['kubelet-client-current.pem']);
  assert.deepEqual(changed(embedded(-1)), ['kubelet-client-current.pem', 'kubelet.conf']);
});

const kept: Change = (kubelet) => (kubelet.clientFiles = [older]);

test('a valid certificate on the node is relinked, unless kubelet.conf would not use it', () => {
  assert.equal(strategyOf(planOn(observe(down, missing, kept)).pins), 'relinkCertificate');
  assert.equal(strategyOf(planOn(observe(down, missing, kept, embedded(-1))).pins), 'signWithLocalCa');
});

test('cluster-admin is removed from the certificate directory and the bootstrap kubeconfig', () => {
  const files = ['/etc/kubernetes/bootstrap-kubelet.conf', '/var/lib/kubelet/pki/kubelet-client-1.pem'];
  const { steps } = planOn(observe(down, missing, (kubelet) => (kubelet.adminCredentials = files)));
  assert.deepEqual(
    steps.find(({ id }) => id === 'withdraw-admin')?.changes.map(({ what }) => what),
    files,
  );
  assert.equal(steps.filter((step) => step.pointOfNoReturn).length, 1);
});

test('without the CA key, a CSR is used only if the leading controller manager signs', () => {
  const { pins: params, steps } = planOn(observe(down, missing, external));
  assert.equal(strategyOf(params), 'manualCsr');
  assert.ok(!steps.some(({ id }) => id === 'graduate'));
  const unsigned = observe(
    down,
    missing,
    external,
    (_, all) => (kubeletOf(all, 'master-0').signsCsrs = false),
  );
  const verdict = verdictOn(unsigned, true);
  assert.ok(verdict.kind === 'refuse');
  assert.equal(verdict.reason, 'CannotSignOnNode');
  for (const name of ['admin bootstrap', 'admin kubeconfig'])
    assert.ok(
      verdict.evidence.some(({ fact }) =>
        fact.startsWith(`"${name}" does not apply: break-glass is not supported`),
      ),
    );
});

test('a hung runtime is named by its unit', () => {
  const verdict = verdictOn(observe(down, missing, (kubelet) => (kubelet.runtime = 'silent')));
  assert.match(verdict.because, /systemctl restart containerd/);
});

const missed = (observation: Observation) => {
  const { mirrorPods, address } = masterOf(observation, node);
  const healthy = { healthy: true, detail: 'ok' };
  const seen = {
    kubelet: kubeletOf(observation, node),
    node: nodeOf(observation, node),
    etcd: healthy,
    apiServer: healthy,
  };
  const expected = {
    platformName: 'kubeadm',
    node,
    server: `https://${address}:6443`,
    since: secondsAfter(observedAt, -7200),
  } as const;
  return verifyFinalized({ ...seen, mirrorPods: mirrorPods.known ? mirrorPods.value : [] }, expected).missing;
};

test('verification needs no bootstrap kubeconfig, but rejects an embedded certificate', () => {
  assert.deepEqual(missed(observe()), []);
  assert.match(missed(observe(embedded(200))).join(), /client-certificate-data/);
});

const rebooted: Change = (kubelet, observation) => {
  const master = masterOf(observation, node);
  master.etcd = master.apiServer = known({ healthy: false, detail: 'connection refused' }, 'ssh');
  const refused = unknown('connection refused', 'etcd');
  master.member = {
    self: refused,
    status: refused,
    members: refused,
    read: refused,
    alarms: refused,
    reach: refused,
  };
  for (const manifest of kubelet.manifests) delete manifest.runningHash;
};

test('after a reboot, the kubelet is the cause of the stopped etcd member and API server, and the plan verifies both', () => {
  for (const fault of [missing, corrupt]) {
    const observation = observe(down, fault, rebooted);
    const causes = diagnose(observation, known({ runs: [], leaseWatched: false }, '')).filter(
      ({ cause }) => !cause,
    );
    assert.deepEqual(
      causes.map(({ remedy }) => 'runbook' in remedy && remedy.runbook),
      ['KubeletAuthRecovery'],
    );
    assert.equal(planOn(observation).pins.etcdWasUnhealthy, undefined);
  }
});

test('the plan does not blame a bootstrap credential that kubeadm never keeps', () => {
  assert.match(planOn(observe(down, missing)).because, /fault class: no bootstrap credential/);
});
