import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type KubeletClass,
  kubeletClasses,
} from '../../../../domain/cluster/kubelet/classification/classes.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletDecision } from '../../../../domain/runbooks/kubelet-auth-recovery/decide.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import {
  kubeletStrategies,
  type KubeletStrategy,
  strategyOf,
} from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { type Change, decideChanged } from '../../../support/decisions.ts';
import {
  acceptBootstrap,
  adminFile,
  noSecret,
  noSigner,
  older,
  planFor,
  present,
  request,
} from '../../../support/kubelet/strategies.ts';
import {
  clientFile,
  kubeletOf,
  laterObservation,
  observedAt,
  secondsAfter,
} from '../../../support/observations.ts';
import { assertRollbackMatchesPlan } from '../../../support/procedures.ts';

/** Each case is a variation of the incident on master-1, with the expected fault class, strategy and steps. */
const cases: [string, KubeletClass, KubeletStrategy, string[], Change][] = [
  [
    'its only CSR is pending approval',
    'csrPending',
    'approvePendingCsr',
    ['backup', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (observation, kubelet) => {
      acceptBootstrap(kubelet);
      observation.csrs = known([request()], '');
    },
  ],
  [
    'it submitted a second CSR while waiting',
    'csrPending',
    'reuseBootstrapToken',
    ['backup', 'restart', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (observation, kubelet) => {
      acceptBootstrap(kubelet);
      observation.csrs = known([request(), request({ uid: 'second' })], '');
    },
  ],
  [
    'a CSR is pending, but the kubelet’s credential is rejected',
    'csrPending',
    'newBootstrapToken',
    ['backup', 'bootstrap', 'restart', 'approve-csr', 'verify', 'graduate', 'verify-graduated', 'follow-up'],
    (observation) => (observation.csrs = known([request()], '')),
  ],
  [
    'its CSR was approved long ago and never issued',
    'csrNotIssued',
    'reuseBootstrapToken',
    ['backup', 'restart', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (observation, kubelet) => {
      acceptBootstrap(kubelet);
      kubelet.unit.startedAt = secondsAfter(observedAt, -400);
      observation.csrs = known(
        [request({ state: 'Approved', createdAt: secondsAfter(observedAt, -300) })],
        '',
      );
    },
  ],
  [
    'a valid certificate is still in the same directory',
    'linkMissing',
    'relinkCertificate',
    ['backup', 'relink', 'restart', 'verify', 'graduate', 'verify-graduated'],
    (_, kubelet) => (kubelet.clientFiles = [older]),
  ],
  [
    'the bootstrap credential is valid',
    'certificateUnusable',
    'reuseBootstrapToken',
    ['backup', 'restart', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (_, kubelet) => acceptBootstrap(kubelet),
  ],
  [
    'the bootstrap credential is a valid client certificate, as in current installations',
    'certificateUnusable',
    'reuseBootstrapToken',
    ['backup', 'restart', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (_, kubelet) => {
      acceptBootstrap(kubelet);
      const { bootstrap } = kubelet;
      delete bootstrap.tokenSubject;
      if (bootstrap.file.state === 'present')
        Object.assign(bootstrap.file, {
          credential: 'client-certificate-data',
          embeddedCommonName: 'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper',
          embeddedOrganizations: ['system:serviceaccounts'],
          embeddedNotAfter: secondsAfter(observedAt, 8 * 365 * 86_400),
        });
    },
  ],
  [
    'there is no kubeconfig, and the bootstrap kubeconfig names the server',
    'bootstrapRejected',
    'newBootstrapToken',
    ['backup', 'bootstrap', 'restart', 'approve-csr', 'verify', 'graduate', 'verify-graduated', 'follow-up'],
    (_, kubelet) => (kubelet.kubeconfig = { state: 'missing' }),
  ],
  [
    'the file is corrupt',
    'certificateCorrupt',
    'newBootstrapToken',
    ['backup', 'bootstrap', 'restart', 'approve-csr', 'verify', 'graduate', 'verify-graduated', 'follow-up'],
    (_, kubelet) => (kubelet.clientCertificate = { state: 'corrupt', detail: 'no private key in it' }),
  ],
  [
    'the certificate is signed by a CA that the API server does not trust',
    'certificateCorrupt',
    'newBootstrapToken',
    ['backup', 'bootstrap', 'restart', 'approve-csr', 'verify', 'graduate', 'verify-graduated', 'follow-up'],
    (_, kubelet) => {
      kubelet.clientCertificate = present();
      kubelet.clientFiles = [clientFile('master-1', { accepted: 'rejected' })];
      kubelet.identity = { accepted: 'rejected', detail: 'Unauthorized' };
    },
  ],
  [
    'the certificate belongs to another node',
    'wrongIdentity',
    'reuseBootstrapToken',
    ['backup', 'restart', 'approve-csr', 'verify', 'verify-graduated', 'follow-up'],
    (_, kubelet) => {
      acceptBootstrap(kubelet);
      kubelet.clientCertificate = present({ commonName: 'system:node:master-2' });
      kubelet.clientFiles = [clientFile('master-2', { accepted: 'unknown' })];
    },
  ],
  [
    'the bootstrap secret is gone, and cpr can create a CSR for the node',
    'bootstrapRejected',
    'manualCsr',
    [
      'backup',
      'make-key',
      'file-request',
      'approve-request',
      'install-certificate',
      'restart',
      'verify',
      'verify-graduated',
      'follow-up',
    ],
    (observation) => noSecret(observation),
  ],
  [
    'cpr cannot approve CSRs, and break-glass was requested',
    'bootstrapRejected',
    'adminBootstrap',
    ['backup', 'admin-bootstrap', 'restart', 'verify', 'graduate', 'verify-graduated', 'follow-up'],
    (observation, kubelet, decision) => {
      if (observation.powers.known) observation.powers.value.approveRequests = false;
      kubelet.adminKubeconfigs = [adminFile];
      decision.request.breakGlass = true;
    },
  ],
  [
    'the signer is down, and break-glass was requested',
    'bootstrapRejected',
    'adminKubeconfig',
    ['backup', 'follow-up', 'admin-kubeconfig', 'restart', 'verify-serving'],
    (observation, kubelet, decision) => {
      noSigner(observation);
      kubelet.adminKubeconfigs = [adminFile];
      decision.request.breakGlass = true;
    },
  ],
];

/** In these cases the planned CSR belongs to a kubelet process that has exited an hour later. */
const needsNewApproval: Record<string, KubeletStrategy> = {
  'a CSR is pending, but the kubelet’s credential is rejected': 'newBootstrapToken',
  'its CSR was approved long ago and never issued': 'approvePendingCsr',
};

for (const [what, kind, strategy, steps, change] of cases) {
  test(`${kind}, ${what}: strategy ${strategy}`, () => {
    const plan = planFor(change);
    assert.equal(strategyOf(plan.pins), strategy);
    assert.deepEqual(
      plan.steps.map(({ id }) => id),
      steps,
    );
    const names = `(fault class: ${kubeletClasses[kind].name}). Strategy "${kubeletStrategies[strategy].name}": `;
    assert.ok(plan.because.includes(names), plan.because);
    const points = plan.steps.filter(({ pointOfNoReturn }) => pointOfNoReturn);
    // Approving a CSR removes nothing that an abort would have to restore.
    assert.equal(points.length, strategy === 'approvePendingCsr' ? 0 : 1);
    assertRollbackMatchesPlan(plan);
  });

  const { [what]: newStrategy } = needsNewApproval;
  test(`${kind}, ${what}: an approval an hour later ${newStrategy ? 'is requested again' : 'is still valid'}`, () => {
    const verdict = decideChanged((observation, kubelet, decision) => {
      change(observation, kubelet, decision);
      hourLater(decision);
    });
    assert.ok(verdict.kind === 'proceed', verdict.because);
    assert.equal(verdict.digest !== digestOf(planFor(change)), newStrategy !== undefined);
    assert.equal(
      strategyOf(planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan).pins),
      newStrategy ?? strategy,
    );
  });
}

/** The kubelet has exited and restarted and, if its credential is accepted, has resubmitted its CSRs. */
function hourLater(decision: KubeletDecision): void {
  const before = decision.observation;
  const { unit, bootstrap } = kubeletOf(before, 'master-1');
  const later = laterObservation(before, 3_600);
  const createdAt = kubeletOf(later, 'master-1').unit.startedAt ?? '';
  if (later.csrs.known && bootstrap.accepted === 'yes') {
    const own = later.csrs.value.filter(
      (csr) => Date.parse(csr.createdAt) >= Date.parse(unit.startedAt ?? ''),
    );
    for (const { uid } of own) later.csrs.value.push(request({ uid: `${uid}-anew`, createdAt }));
  }
  // The worker has renewed its own token in the meantime.
  later.ownToken = {
    account: 'control-plane-recovery/cpr',
    from: before.at,
    until: secondsAfter(before.at, 9e5),
  };
  Object.assign(decision, { observation: later, now: later.at });
}

test('adminBootstrap takes the CA from the admin kubeconfig if it replaces the source file', () => {
  const { pins: params } = planFor((observation, kubelet, decision) => {
    if (observation.powers.known) observation.powers.value.approveRequests = false;
    kubelet.kubeconfig = { state: 'missing' };
    kubelet.adminKubeconfigs = [{ ...adminFile, caSha256: 'cb'.repeat(32) }];
    decision.request.breakGlass = true;
  });
  assert.deepEqual(
    [strategyOf(params), params.source, params.caSha256],
    ['adminBootstrap', adminFile.path, 'cb'.repeat(32)],
  );
});
