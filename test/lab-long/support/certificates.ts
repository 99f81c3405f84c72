import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isCause } from '../../../domain/diagnosis/causes.ts';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { planOf } from '../../../domain/run/plan.ts';
import type { RenewalPlan } from '../../../domain/runbooks/control-plane-certificates/parameters.ts';
import { stateQuery } from '../../../workflows/messages.ts';
import { cpr, diagnose, recoveryOf, runCpr } from '../../lab/support/cpr.ts';
import { type LabFixture, waitForResult } from '../../lab/support/lab-fixture.ts';

/** `cpr diagnose` names this finding as the only cause that needs attention. */
export async function expectCause(fixture: LabFixture, code: Finding['code']): Promise<void> {
  const causes = (await diagnose(fixture)).filter((one) => isCause(one) && one.severity !== 'info');
  const text = causes.map(({ sentence }) => sentence).join('\n');
  assert.deepEqual(
    causes.map((one) => one.code),
    [code],
    text,
  );
}

/** Runs `cpr recover`, which chooses the runbook by itself. */
export async function proposeRenewal(fixture: LabFixture, mode: RenewalPlan['pins']['mode']): Promise<void> {
  await fixture.endRecovery();
  await cpr(fixture, ['recover', fixture.lab.name, '--by', 'ada'], 6);
  const { plan } = await recoveryOf(fixture).query(stateQuery);
  const { pins, residualRisk } = planOf<RenewalPlan>('ControlPlaneCertificates', plan!);
  assert.equal(pins.mode, mode);
  assert.equal(/downtime/.test(residualRisk[0] ?? ''), mode !== 'rolling');
}

/** Does not wait for the run. */
export async function approveRenewal(fixture: LabFixture): Promise<void> {
  const { digest = '' } = await recoveryOf(fixture).query(stateQuery);
  // The command follows the run until it ends.
  runCpr(fixture, ['approve', fixture.lab.name, '--by', 'grace', '--digest', digest]).catch(() => {});
}

/** The run succeeds, kubeadm agrees, no key is in the run's history, and the cluster is healthy. */
export async function expectRenewed(t: TestContext, fixture: LabFixture): Promise<void> {
  const recovery = recoveryOf(fixture);
  const { outcome, state } = await waitForResult(recovery);
  assert.equal(outcome.status, 'healed', outcome.sentence);
  for (const { id, startedAt = '', endedAt = '' } of state.steps)
    t.diagnostic(`${id}: ${((Date.parse(endedAt) - Date.parse(startedAt)) / 1000).toFixed(1)} s`);
  for (const master of fixture.lab.masters) {
    const { stdout } = await fixture.lab.sh(master, ['kubeadm', 'certs', 'check-expiration']);
    assert.ok((stdout.match(/ 364d /g) ?? []).length >= 10, stdout);
  }
  const payloads = JSON.stringify(await recovery.fetchHistory()).matchAll(/"data":"([^"]+)"/g);
  const history = [...payloads].map(([, data = '']) => Buffer.from(data, 'base64').toString()).join('\n');
  assert.match(history, /apiserver-kubelet-client/);
  assert.doesNotMatch(history, /PRIVATE KEY|LS0tLS1CRUdJTi/);
  const remaining = (await diagnose(fixture)).filter(({ severity }) => severity !== 'info');
  assert.deepEqual(remaining, []);
}
