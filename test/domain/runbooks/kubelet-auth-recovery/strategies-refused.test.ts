import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import {
  kubeletStrategies,
  strategyOf,
} from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { type Change, decide, decisionOn } from '../../../support/decisions.ts';
import {
  acceptBootstrap,
  adminFile,
  adminSubject,
  noSecret,
  noSigner,
  older,
  planFor,
  request,
} from '../../../support/kubelet/strategies.ts';
import {
  incidentOn,
  kubeletOf,
  masterOf,
  nodeOf,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';

/** Each case is one from strategies.test.ts with one precondition missing. */
const unusableCertificates: [string, Change][] = [
  [
    'an older certificate that the API server rejects',
    (_, kubelet) => (kubelet.clientFiles = [{ ...older, accepted: 'rejected' }]),
  ],
  [
    'an older certificate that could not be checked',
    (_, kubelet) => (kubelet.clientFiles = [{ ...older, accepted: 'unknown' }]),
  ],
  [
    'an older certificate that expires within an hour',
    (_, kubelet) =>
      (kubelet.clientFiles = [
        { ...older, certificate: { ...older.certificate!, notAfter: secondsAfter(observedAt, 3_000) } },
      ]),
  ],
  [
    'an older certificate without its key',
    (_, kubelet) => (kubelet.clientFiles = [{ ...older, keyMatches: false }]),
  ],
  [
    'an older cluster-admin certificate',
    (_, kubelet) =>
      (kubelet.clientFiles = [{ ...older, certificate: { ...older.certificate!, ...adminSubject } }]),
  ],
];

for (const [what, change] of unusableCertificates) {
  test(`${what} is not linked`, () => {
    assert.notEqual(strategyOf(planFor(change).pins), 'relinkCertificate');
  });
}

/** The signer is down, and break-glass would be proposed without `change`. */
function decideWithoutSigner(change: Change) {
  const observation = incidentOn('master-1');
  noSigner(observation);
  const kubelet = kubeletOf(observation, 'master-1');
  kubelet.adminKubeconfigs = [adminFile];
  const decision = decisionOn(observation);
  decision.request.breakGlass = true;
  decision.request.node = 'master-1';
  change(observation, kubelet, decision);
  return decide(observation, decision);
}

/** All of these are refused as SignerDown, so only the evidence shows which check ruled out the strategy. */
const noBreakGlass: [string, RegExp, Change][] = [
  ['break-glass was not requested', /--break-glass/, (_, __, decision) => delete decision.request.breakGlass],
  ['no admin kubeconfig was found', /node-local/, (_, kubelet) => (kubelet.adminKubeconfigs = [])],
  [
    'the admin kubeconfig has expired',
    /node-local/,
    (_, kubelet) => (kubelet.adminKubeconfigs = [{ ...adminFile, notAfter: observedAt }]),
  ],
  [
    'the admin kubeconfig points to localhost',
    /node-local/,
    (_, kubelet) => (kubelet.adminKubeconfigs = [{ ...adminFile, server: 'https://localhost:6443' }]),
  ],
  [
    'no non-expiring bootstrap kubeconfig could replace it',
    /secret.*no token/,
    (observation) => noSecret(observation),
  ],
];

for (const [what, why, change] of noBreakGlass) {
  test(`no kubelet is granted cluster-admin when ${what}`, () => {
    const verdict = decideWithoutSigner(change);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'SignerDown', verdict.because);
    const ruledOut = verdict.evidence.find(({ fact }) =>
      fact.startsWith(`"${kubeletStrategies.adminKubeconfig.name}"`),
    );
    assert.match(ruledOut?.fact ?? '', why);
  });
}

test('no kubelet is granted cluster-admin when a worker node is named', () => {
  const verdict = decideWithoutSigner((observation) => (nodeOf(observation, 'master-1').isMaster = false));
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'NotAMaster', verdict.because);
});

test('no riskier strategy overrides a denied CSR', () => {
  for (const strategy of ['manualCsr', 'adminBootstrap']) {
    const observation = incidentOn('master-1');
    const kubelet = kubeletOf(observation, 'master-1');
    acceptBootstrap(kubelet);
    kubelet.adminKubeconfigs = [adminFile];
    observation.csrs = known([request({ state: 'Denied' })], '');
    if (strategy === 'manualCsr') noSecret(observation);
    const decision = decisionOn(observation);
    decision.request.breakGlass = true;
    const verdict = decide(observation, decision);
    assert.equal(verdict.kind, 'refuse', verdict.because);
    assert.match(JSON.stringify(verdict.evidence), /CSR was denied/);
  }
});

test('cluster-admin is used as a bootstrap credential only on request, even if several masters are lost', () => {
  const observation = incidentOn('master-2', incidentOn('master-1'));
  if (observation.powers.known) observation.powers.value.approveRequests = false;
  for (const { name } of observation.masters) kubeletOf(observation, name).adminKubeconfigs = [adminFile];
  assert.partialDeepStrictEqual(decide(observation), { kind: 'refuse', reason: 'PowersMissing' });
  const decision = decisionOn(observation);
  decision.request.breakGlass = true;
  assert.equal(decide(observation, decision).kind, 'proceed');
});

test('a break-glass step names system:masters, and is never proposed if a safer strategy applies', () => {
  const breakGlass = planFor((observation, kubelet, decision) => {
    noSigner(observation);
    kubelet.adminKubeconfigs = [adminFile];
    decision.request.breakGlass = true;
  });
  const step = breakGlass.steps.find(({ risk }) => risk === 'break-glass');
  assert.match(step?.sentence ?? '', /BREAK-GLASS.*system:masters/);
  const safe = planFor((_, kubelet, decision) => {
    kubelet.adminKubeconfigs = [adminFile];
    decision.request.breakGlass = true;
  });
  assert.equal(strategyOf(safe.pins), 'newBootstrapToken');
});

test('of three lost masters, the first recoverable one is chosen, and the plan names the others', () => {
  const observation = incidentOn('master-2', incidentOn('master-1', incidentOn('master-0')));
  kubeletOf(observation, 'master-0').orphanPods.push({ namespace: 'openshift-etcd', name: 'etcd-master-0' });
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assert.equal(verdict.plan.target, 'master-1');
  assert.match(verdict.plan.because, /[Mm]aster-0 and master-2/);
});

test('with three lost masters and no signer, the first is granted cluster-admin because the signer may depend on it', () => {
  const observation = incidentOn('master-2', incidentOn('master-1', incidentOn('master-0')));
  noSigner(observation);
  for (const { name } of observation.masters) kubeletOf(observation, name).adminKubeconfigs = [adminFile];
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  assert.deepEqual(
    [verdict.plan.target, strategyOf(planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan).pins)],
    ['master-0', 'adminKubeconfig'],
  );
});

test('no lost master is touched while the API server on another master is unhealthy', () => {
  const observation = incidentOn('master-2', incidentOn('master-1'));
  masterOf(observation, 'master-0').apiServer = known({ healthy: false, detail: '503' }, '');
  const verdict = decide(observation);
  assert.equal(verdict.kind === 'refuse' && verdict.reason, 'OtherMasterUnhealthy');
});
