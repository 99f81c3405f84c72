import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { Kubeconfig, KubeletEvidence, Observation } from '../../../../domain/cluster/observation.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { decide } from '../../../support/decisions.ts';
import { adminSubject } from '../../../support/kubelet/strategies.ts';
import { healthyObservation, kubeletOf, masterOf, server } from '../../../support/observations.ts';

/** The kubelet still works, so it must not be restarted without a usable credential. */
function latent(change: (kubelet: KubeletEvidence, observation: Observation) => void) {
  const observation = healthyObservation();
  change(kubeletOf(observation, 'master-1'), observation);
  const verdict = decide(observation);
  assert.ok(verdict.kind === 'proceed', verdict.because);
  const { standing, class: kind } = classify(masterOf(observation, 'master-1'), observation);
  assert.equal(standing, 'latent');
  return { kind, plan: planOf<KubeletPlan>('KubeletAuthRecovery', verdict.plan) };
}

test('a certificate deleted while the kubelet is running is replaced before the restart', () => {
  const { kind, plan } = latent((kubelet) => {
    kubelet.clientCertificate = { state: 'missing' };
    kubelet.clientFiles = [];
  });
  const ids = plan.steps.map(({ id }) => id);
  assert.deepEqual([kind, strategyOf(plan.pins)], ['linkMissing', 'manualCsr']);
  assert.ok(ids.indexOf('install-certificate') < ids.indexOf('restart'));
});

test('a regular file in place of the symlink is relinked', () => {
  const { kind, plan } = latent((kubelet) => {
    if (kubelet.clientCertificate.state === 'present') kubelet.clientCertificate.isSymlink = false;
  });
  assert.deepEqual([kind, strategyOf(plan.pins)], ['certificateCorrupt', 'relinkCertificate']);
});

/** The admin kubeconfig that the manual fix in the original incident left behind. */
const adminsKubeconfig: Kubeconfig = {
  state: 'present',
  sha256: 'ad'.repeat(32),
  server: 'https://localhost:6443',
  caSha256: 'ca'.repeat(32),
  credential: 'client-certificate-data',
  embeddedOrganizations: ['system:masters'],
};

test('a manual fix is completed by removing cluster-admin, which is the point of no return (G)', () => {
  const { kind, plan } = latent((kubelet) => {
    kubelet.kubeconfig = adminsKubeconfig;
    kubelet.adminCredentials = [
      '/var/lib/kubelet/kubeconfig',
      '/var/lib/kubelet/pki/kubelet-client-2026.pem',
    ];
  });
  assert.deepEqual([kind, strategyOf(plan.pins), plan.pins.server], ['wrongIdentity', 'removeAdmin', server]);
  assert.equal(plan.pins.source, '/etc/kubernetes/kubeconfig');
  assert.deepEqual(
    plan.steps.map(({ id }) => id),
    ['backup', 'withdraw-admin', 'restart', 'verify', 'verify-graduated'],
  );
  assert.equal(plan.steps.find(({ pointOfNoReturn }) => pointOfNoReturn)?.id, 'withdraw-admin');
});

test('a missing kubeconfig is regenerated first, even if cluster-admin is only in the bootstrap kubeconfig', () => {
  const { kind, plan } = latent((kubelet) => {
    kubelet.kubeconfig = { state: 'missing' };
    kubelet.adminCredentials = ['/etc/kubernetes/kubeconfig'];
    kubelet.bootstrap.tokenSubject = 'system:admin';
  });
  const ids = plan.steps.map(({ id }) => id);
  assert.deepEqual([kind, strategyOf(plan.pins)], ['wrongIdentity', 'removeAdmin']);
  assert.deepEqual(ids.slice(0, 3), ['backup', 'graduate', 'restart']);
});

test('a rejected bootstrap credential is replaced first, because the kubeconfig is generated from it', () => {
  const { plan } = latent((kubelet) => {
    kubelet.bootstrap.accepted = 'rejected';
    kubelet.kubeconfig = adminsKubeconfig;
    kubelet.adminCredentials = ['/var/lib/kubelet/kubeconfig'];
  });
  const ids = plan.steps.map(({ id }) => id);
  assert.deepEqual(ids.slice(0, 3), ['backup', 'graduate', 'withdraw-admin']);
});

test('cluster-admin in only the bootstrap kubeconfig is replaced without a restart, as a running kubelet does not read it', () => {
  const admin = { ...adminSubject, path: '/etc/kubernetes/kubeconfig' };
  const stepsWith = (paths: string[]) =>
    latent((kubelet) => {
      kubelet.adminCredentials = paths;
      const { file } = kubelet.bootstrap;
      if (file.state !== 'present') return;
      delete kubelet.bootstrap.tokenSubject;
      Object.assign(file, {
        credential: 'client-certificate-data',
        embeddedCommonName: admin.commonName,
        embeddedOrganizations: admin.organizations,
      });
    }).plan.steps.map(({ id }) => id);
  assert.deepEqual(stepsWith([admin.path]), ['backup', 'verify', 'graduate', 'verify-graduated']);
  const halfWritten = `${admin.path}.cpr-0b1c2d3e4f50`;
  assert.deepEqual(stepsWith([admin.path, halfWritten]), [
    'backup',
    'withdraw-admin',
    'verify',
    'graduate',
    'verify-graduated',
  ]);
  const left = '/var/lib/kubelet/pki/kubelet-client-2026-11-01-00-00-00.pem';
  assert.ok(
    stepsWith([admin.path, left]).includes('restart'),
    'the kubelet may have started with that certificate',
  );
});
