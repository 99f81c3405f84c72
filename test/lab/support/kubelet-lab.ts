import assert from 'node:assert/strict';
import { after } from 'node:test';
import { planOf } from '../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import type { Lab } from '../../../lab/lab.ts';
import { approvalUpdate } from '../../../workflows/messages.ts';
import { type Recovery, untilApprovalRequest } from '../../temporal/support/recoveries.ts';
import { whileBroken, withFault } from '../faults/broken.ts';
import { type LabFixture, openLabFixture } from './lab-fixture.ts';
import { type LabRequest, useLab } from './use-lab.ts';

/** A fixture on the lab that the file declares. It is removed after the file's tests. */
export async function useFixture(
  request: LabRequest,
  change?: Parameters<typeof openLabFixture>[0],
): Promise<LabFixture> {
  await useLab(request);
  const fixture = await openLabFixture(change);
  after(() => fixture[Symbol.asyncDispose]());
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
    await recovery.executeUpdate(approvalUpdate, { args: [approval] });
  }
  return { plan: planOf<KubeletPlan>('KubeletAuthRecovery', plan), at, voters };
}
