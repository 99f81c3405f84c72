import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { isCause } from '../../../domain/diagnosis/causes/causes.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { endIn, stopOn } from '../../support/faults/certificates.ts';
import { hostOf, logError } from '../../support/hosts.ts';
import { healthyObservation, observedAt, secondsAfter } from '../../support/observations.ts';

function diagnosisOf(observation: Observation) {
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'test'));
  return {
    codes: findings.map(({ code }) => code),
    causes: findings.filter(isCause).map(({ code }) => code),
    runbook: chooseRunbook(findings)?.runbook.name,
  };
}

function withoutKubeletCertificates(observation: Observation): Observation {
  for (const { name, kubelet } of observation.masters) {
    delete hostOf(observation, name).certificates.find(({ role }) => role === 'kubelet')!.validity;
    if (kubelet.known) kubelet.value.healthz = 'refused';
  }
  return observation;
}

describe('expired kubeadm certificates', () => {
  for (const [when, observation] of Object.entries({
    'all have expired': stopOn(endIn(healthyObservation(), -3)),
    "only the kubelets' have expired": stopOn(endIn(healthyObservation(), -3, undefined, ['kubelet'])),
    'the kubelets have lost theirs': withoutKubeletCertificates(stopOn(endIn(healthyObservation(), 200))),
    'one master has expired and another is down': stopOn(endIn(healthyObservation(), -3, ['master-0']), [
      'master-0',
      'master-1',
    ]),
  }))
    it(`explain the lost quorum if ${when}`, () => {
      const { codes, causes, runbook } = diagnosisOf(observation);
      assert.ok(codes.includes('EtcdQuorumLost'));
      assert.deepEqual(causes, ['ControlPlaneCertificatesExpired']);
      assert.equal(runbook, 'ControlPlaneCertificates');
    });

  it('are renewed before a restore, but do not hide a quorum that was lost for another reason', () => {
    for (const observation of [
      stopOn(endIn(healthyObservation(), -3, undefined, ['scheduler.conf'])),
      stopOn(endIn(healthyObservation(), -3, ['master-0'])),
    ]) {
      const { causes, runbook } = diagnosisOf(observation);
      assert.ok(causes.includes('EtcdQuorumLost'));
      assert.equal(runbook, 'ControlPlaneCertificates');
    }
  });

  for (const [state, observe] of Object.entries({
    missing: () => withoutKubeletCertificates(stopOn(endIn(healthyObservation(), 200))),
    expired: () => stopOn(endIn(healthyObservation(), -3, undefined, ['kubelet'])),
  }))
    it(`replace a kubelet's ${state} certificate before a restore, although an API server answers from its cache`, () => {
      const observation = { ...observe(), api: healthyObservation().api };
      assert.equal(diagnosisOf(observation).runbook, 'ControlPlaneCertificates');
    });

  it("leave a kubelet's own to KubeletAuthRecovery while the API works", () => {
    assert.deepEqual(diagnosisOf(endIn(healthyObservation(), -3, ['master-1'], ['kubelet'])).codes, []);
  });

  it('explain the stopped controllers after a renewal without a restart', () => {
    const observation = endIn(healthyObservation(), 364);
    for (const certificate of hostOf(observation).certificates) certificate.modifiedAt = observedAt;
    assert.ok(observation.signer.known);
    Object.assign(observation.signer.value, { alive: false, leaseRenewedAt: secondsAfter(observedAt, -600) });
    const { codes, causes } = diagnosisOf(observation);
    assert.ok(codes.includes('SignerDown'));
    assert.deepEqual(causes, ['RenewedCertificatesNotLoaded']);
  });

  it('explain why a standby controller that did not restart is unauthorized, but not its other errors', () => {
    const observation = endIn(healthyObservation(), 364);
    for (const certificate of hostOf(observation).certificates) certificate.modifiedAt = observedAt;
    const failed = 'error retrieving resource lock kube-system/kube-scheduler';
    logError(observation, 'kube-scheduler', `${failed}: Unauthorized`);
    assert.deepEqual(diagnosisOf(observation).causes, ['RenewedCertificatesNotLoaded']);
    logError(observation, 'kube-scheduler', `${failed}: leases "kube-scheduler" is forbidden`);
    assert.match(diagnosisOf(observation).causes.join(), /ComponentErrors/);
  });

  it('do not delay a restore if they only expire soon', () => {
    assert.equal(diagnosisOf(stopOn(endIn(healthyObservation(), 20))).runbook, 'EtcdQuorumRestore');
  });
});
