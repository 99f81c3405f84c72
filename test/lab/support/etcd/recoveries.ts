import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RecoveryRequest, RunState } from '../../../../domain/run/run.ts';
import type { EtcdRecovery } from '../../../../workflows/etcd-recovery/workflow.ts';
import { recoveryWorkflowId, runbookQueue, stateQuery } from '../../../../workflows/messages.ts';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import { type LabFixture, openLabFixture } from '../lab-fixture.ts';

/** Allows for two observations two minutes apart, the operator's delays, and a busy machine. */
const MINUTES_TO_APPROVAL_REQUEST = 12;

/**
 * A fixture with timeouts long enough for the operator and short waits for people. `policy` overrides `policy.etcd`,
 * and `more` overrides the cluster's inventory entry.
 */
export function openEtcdFixture(
  policy: Record<string, unknown> = {},
  more: object = {},
): Promise<LabFixture> {
  const etcd = { seenFor: '2m', operatorGrace: '0s', patience: '15m', machinePatience: '15m', ...policy };
  return openLabFixture((cluster) => {
    cluster.policy = { gateDeadline: '30m', reobserveEvery: '30s', soak: '5s', etcd };
    Object.assign(cluster, more);
  });
}

export function recoverEtcd(
  { temporal, lab }: LabFixture,
  request: Partial<RecoveryRequest> = {},
): Promise<Recovery> {
  return temporal.client.workflow.start<typeof EtcdRecovery>('EtcdRecovery', {
    workflowId: recoveryWorkflowId(lab.name),
    taskQueue: runbookQueue,
    args: [{ requester: 'ada', origin: 'cli', cluster: lab.name, ...request }],
  });
}

/** Waits for the first state that satisfies `holds`. Throws with the details if the run finishes or blocks first. */
export async function untilRun(
  recovery: Recovery,
  what: string,
  holds: (state: RunState) => boolean,
  minutes = MINUTES_TO_APPROVAL_REQUEST,
): Promise<RunState> {
  const deadline = Date.now() + minutes * 60_000;
  for (;;) {
    const state = await recovery.query(stateQuery).catch(() => undefined);
    if (state && holds(state)) return state;
    if (state?.outcome) throw new Error(`${what}: the run finished first: ${JSON.stringify(state.outcome)}`);
    if (state?.blocked) throw new Error(`${what}: the run blocked first: ${state.blocked.error}`);
    if (Date.now() > deadline)
      throw new Error(`${what}: timed out: ${JSON.stringify(state?.timeline, null, 1)}`);
    await sleep(500);
  }
}

export function untilEtcdApprovalRequest(recovery: Recovery): Promise<RunState> {
  return untilRun(
    recovery,
    'the approval request',
    ({ phase, gate }) => phase === 'waiting-for-approval' && !!gate,
  );
}

/** The duration of each step, for test diagnostics. */
export function stepTimes({ steps }: RunState): string {
  return steps
    .filter(({ startedAt, endedAt }) => startedAt && endedAt)
    .map(({ id, state, startedAt = '', endedAt = '' }) => {
      const seconds = (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
      return `${id} ${seconds.toFixed(1)} s${state === 'done' ? '' : ` (${state})`}`;
    })
    .join(', ');
}

export function assertRecovered({ outcome }: { outcome: { status: string; sentence: string } }): void {
  assert.equal(outcome.status, 'healed', outcome.sentence);
}
