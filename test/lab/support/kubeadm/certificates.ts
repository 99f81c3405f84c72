import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { RenewalPlan } from '../../../../domain/runbooks/control-plane-certificates/parameters.ts';
import { layoutOf } from '../../../../lab/kubeadm/paths.ts';
import { assertHealthyAndClean } from '../checks/end-state.ts';
import type { KubeadmLab } from './kubeadm-lab.ts';

export async function proposeRenewal(
  t: TestContext,
  { propose }: KubeadmLab,
  mode: RenewalPlan['pins']['mode'],
): Promise<void> {
  const { pins: params, residualRisk } = (await propose(t, 'ControlPlaneCertificates')).plan as RenewalPlan;
  assert.equal(params.mode, mode);
  assert.equal(/downtime/.test(residualRisk[0] ?? ''), mode !== 'rolling');
}

/** kubeadm finds new certificates, no key is in the run's history, and the cluster is healthy. */
export async function assertRenewed({ fixture, lab, current, sh }: KubeadmLab): Promise<void> {
  for (const master of lab.masters) {
    const listed = await sh(master, `kubeadm certs check-expiration --cert-dir ${layoutOf(lab).pki}`);
    assert.ok((listed.match(/ 364d /g) ?? []).length >= 10, listed);
  }
  const payloads = JSON.stringify(await current().fetchHistory()).matchAll(/"data":"([^"]+)"/g);
  const history = [...payloads].map(([, data = '']) => Buffer.from(data, 'base64').toString()).join('\n');
  assert.match(history, /apiserver-kubelet-client/);
  assert.doesNotMatch(history, /PRIVATE KEY|LS0tLS1CRUdJTi/);
  await assertHealthyAndClean(fixture);
}
