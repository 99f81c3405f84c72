import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { RecoveryResult } from '../../../workflows/messages.ts';
import { cpr, untilFindings } from '../../lab/support/cpr.ts';
import { approve, type LabFixture, waitForResult } from '../../lab/support/lab-fixture.ts';
import { startWriter } from '../../lab/support/writer.ts';
import type { Recovery } from '../../temporal/support/recoveries.ts';
import { assertRecovered, recoverEtcd, stepTimes, untilEtcdApprovalRequest } from './etcd-recoveries.ts';

/** Waits until `cpr diagnose` names this cause first, and returns all findings. */
export function untilDiagnosed(fixture: LabFixture, code: string, node?: string): Promise<Finding[]> {
  return untilFindings(fixture, code, ([first]) => first?.code === code && first.node === node);
}

/** Replaces the broken member with one approval, while a writer checks that no acknowledged write is lost. */
export async function replaceMember(
  t: TestContext,
  fixture: LabFixture,
  node: string,
  meanwhile?: (recovery: Recovery) => Promise<unknown>,
): Promise<RecoveryResult> {
  const { lab } = fixture;
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  t.after(() => fixture.endRecovery());
  const recovery = await recoverEtcd(fixture, { node });
  await untilEtcdApprovalRequest(recovery);
  await approve(recovery);
  await meanwhile?.(recovery);
  const result = await waitForResult(recovery);
  t.diagnostic(stepTimes(result.state));
  assertRecovered(result);
  const { acknowledged, lost } = await writer.finish();
  t.diagnostic(`${acknowledged} writes acknowledged`);
  assert.deepEqual(lost, []);
  assert.ok(acknowledged > 20);
  const { stdout } = await lab.sh(node, ['cat', '/etc/kubernetes/manifests/etcd.yaml']);
  assert.match(stdout, /--initial-cluster-state=existing/);
  return result;
}

/** A restarted kubelet needs a moment to report its pods. */
export async function untilHealthy(fixture: LabFixture): Promise<void> {
  const isHealthy = () => cpr(fixture, ['diagnose', fixture.lab.name]).then(() => true as const, String);
  await waitUntil('the diagnosis is healthy', isHealthy, { withinMs: 120_000 });
}
