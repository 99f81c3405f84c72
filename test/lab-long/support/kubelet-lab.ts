import assert from 'node:assert/strict';
import { after } from 'node:test';
import { planOf } from '../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { silentProgress } from '../../../lab/host/progress.ts';
import { type Lab, labDown, labUp, openLab } from '../../../lab/lab.ts';
import type { MasterCount, Platform } from '../../../lab/platforms.ts';
import { voteUpdate } from '../../../workflows/messages.ts';
import { whileBroken, withFault } from '../../lab/support/broken.ts';
import { type LabFixture, openLabFixture } from '../../lab/support/lab-fixture.ts';
import { type Recovery, untilApprovalRequest } from '../../temporal/support/recoveries.ts';

/** A fixture on a dedicated lab. Both are removed after the file's tests, unless the lab was already running. */
export async function ownFixture(
  platform: Platform = 'none',
  change?: Parameters<typeof openLabFixture>[0],
  masters?: MasterCount,
): Promise<LabFixture> {
  process.env['CPR_LAB_NAME'] ??= 'kubelets';
  process.env['CPR_LAB_SUBNET'] ??= '10.96.0';
  const options = { progress: silentProgress() };
  const wasRunning = (await openLab()) !== undefined;
  await labUp({ ...options, platform, masters });
  const fixture = await openLabFixture(change);
  after(async () => {
    await fixture[Symbol.asyncDispose]();
    if (!wasRunning) await labDown(options);
  });
  return fixture;
}

/** Applies the faults in order, runs `work`, and leaves the lab healthy. */
export function whileAllBroken<T>(
  lab: Lab,
  node: string,
  [first = '', ...others]: readonly string[],
  work: () => Promise<T>,
): Promise<T> {
  const then = others.reduceRight<() => Promise<T>>(
    (inner, fault) => () => withFault(lab, fault, node, inner),
    work,
  );
  return whileBroken(lab, first, node, then);
}

/** Gives the pending plan all required approvals. `at` is the approval time in Unix seconds. */
export async function approveAll(
  recovery: Recovery,
  requestId = 'plan-1',
): Promise<{ plan: KubeletPlan; at: number; voters: string[] }> {
  const people = ['grace', 'barbara', 'radia'];
  const { gate, plan } = await untilApprovalRequest(recovery, requestId);
  assert.ok(gate && plan?.runbook === 'KubeletAuthRecovery');
  const voters = people.slice(0, gate.votesNeeded);
  const at = Date.now() / 1000;
  for (const by of voters) {
    const { id, nonce, subject } = gate;
    const approval = {
      gate: id,
      nonce,
      decision: 'approve',
      by,
      reason: 'as planned',
      cluster: subject.cluster,
    } as const;
    await recovery.executeUpdate(voteUpdate, { args: [approval] });
  }
  return { plan: planOf<KubeletPlan>('KubeletAuthRecovery', plan), at, voters };
}
