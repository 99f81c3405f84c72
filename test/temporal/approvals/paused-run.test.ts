import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { WorkflowHandle } from '@temporalio/client';
import { awaitBrake, readBrake as readRealPause } from '../../../activities/engine/temporal/pause.ts';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import type { Simulator } from '../../activities/simulator/simulator.ts';
import { brokenCluster, nodeIn } from '../../activities/simulator/state.ts';
import { abort, approve, sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { pause, resume } from '../support/approvals/pauses.ts';
import { lastTask, reset } from '../support/approvals/resets.ts';
import {
  type Recovery,
  refusalOf,
  untilApprovalRequest,
  untilFinished,
  untilState,
} from '../support/recoveries.ts';
import { type Recoveries, serveClusters } from '../support/served-clusters.ts';

const names = [
  'reset',
  'aborted',
  'rejected',
  'withdrawn',
  'after-approval',
  'just-before-the-first-action',
  'not-started',
  'in-doubt',
];

/** How many more times a cluster's runs misread the pause state as off. The worker's guard reads the real state. */
const misreadsLeft = new Map<string, number>();

describe('A paused run', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names, {
    readBrake: ({ workflowId }) => reading(workflowId),
    awaitBrake,
  });

  /** A run that is paused just before the restart, with the rest of that step done. */
  async function pausedBeforeRestart(name: string) {
    const simulator = recoveries.host(brokenCluster(name));
    let pauseHandle: WorkflowHandle | undefined;
    simulator.intercept('recordCsrs', async (perform, call) => {
      if (call === 1) pauseHandle = await pause(recoveries, name);
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    await untilState(recovery, ({ paused }) => paused !== undefined);
    return { simulator, recovery, pauseHandle: pauseHandle! };
  }

  it('after a reset just before the restart, nothing is restarted without new approvals', async () => {
    const { simulator, recovery, pauseHandle } = await pausedBeforeRestart('reset');
    const again = await reset(recoveries, recovery, lastTask);
    await untilState(again, ({ timeline }) => timeline.some(({ text }) => text.includes('was reset')));
    await resume(pauseHandle);
    await untilApprovalRequest(again, 'plan-2');
    assert.equal(restarts(simulator), 0);
    await approve(again, 'plan-2');
    assert.equal((await untilFinished(again)).outcome.status, 'healed');
    assert.equal(restarts(simulator), 1);
  });

  it('an abort just before the restart is honored, and the restart is shown as never started', async () => {
    const { simulator, recovery, pauseHandle } = await pausedBeforeRestart('aborted');
    await abort(recovery);
    await resume(pauseHandle);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.equal(restarts(simulator), 0);
    assert.equal(simulator.cluster.effects.at(-1), 'restore master-1');
    const restart = state.steps.find(({ id }) => id === 'restart');
    assert.deepEqual([restart?.state, restart?.startedAt], ['pending', undefined]);
  });

  it('a rejection ends the run before its first action', async () => {
    const { cluster } = recoveries.host(brokenCluster('rejected'));
    const { recovery, pauseHandle } = await approvedWhilePaused(recoveries, cluster);
    assert.deepEqual((await recovery.describe()).searchAttributes['IncidentState'], ['paused']);
    await respond(recovery, 'reject', 'ben');
    assert.equal((await untilFinished(recovery)).outcome.status, 'rejected');
    assert.deepEqual(cluster.effects, []);
    await resume(pauseHandle);
  });

  it('a withdrawn approval returns the run to the same approval request', async () => {
    const { cluster } = recoveries.host(brokenCluster('withdrawn'));
    const { recovery, pauseHandle } = await approvedWhilePaused(recoveries, cluster);
    await respond(recovery, 'withdraw', 'grace');
    await untilApprovalRequest(recovery);
    await resume(pauseHandle);
    await approve(recovery, 'plan-1', 'ben');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  // The run reads the pause state once it is approved, and again before its first action.
  for (const [place, misread] of [
    ['after approval', 0],
    ['just before the first action', 1],
  ] as const) {
    it(`a plan that changes during a pause ${place} needs new approvals`, async () => {
      const { cluster } = recoveries.host(brokenCluster(place.replaceAll(' ', '-')));
      misreadsLeft.set(cluster.name, misread);
      const { recovery, pauseHandle } = await approvedWhilePaused(recoveries, cluster);
      nodeIn(cluster, 'master-1').bootstrap.sha256 = 'ef'.repeat(32);
      await resume(pauseHandle);
      await untilApprovalRequest(recovery, 'plan-2');
      assert.deepEqual(cluster.effects, []);
      await abort(recovery);
      await untilFinished(recovery);
    });
  }

  it('an abort is still possible when the worker did not start the restart', async () => {
    const { simulator, recovery, pauseHandle } = await pausedAtRestart('not-started', 0);
    await abort(recovery);
    await resume(pauseHandle);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.equal(restarts(simulator), 0);
  });

  it('no abort is possible when the restart may have happened and its reply was lost', async () => {
    const { recovery, pauseHandle } = await pausedAtRestart('in-doubt', 1);
    const refusal = await refusalOf(abort(recovery));
    assert.equal(refusal.type, 'PastPointOfNoReturn');
    const { steps } = await untilState(recovery, ({ paused }) => paused !== undefined);
    assert.match(steps.find(({ id }) => id === 'restart')?.note ?? '', /an earlier one may have/);
    await resume(pauseHandle);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  /** Pauses after the run's last read of the pause state, and before the attempt that follows the `lost` attempts. */
  async function pausedAtRestart(name: string, lost: number) {
    const simulator = recoveries.host(brokenCluster(name));
    let pauseHandle: WorkflowHandle | undefined;
    const pauseNow = async () => {
      pauseHandle = await pause(recoveries, name);
    };
    simulator.intercept('recordCsrs', async (perform, call) => {
      if (call > 1 || lost > 0) return await perform();
      misreadsLeft.set(name, 1);
      await pauseNow();
      return await perform();
    });
    simulator.intercept('restartKubelet', async (perform, call) => {
      const report = await perform();
      if (call > lost) return report;
      await pauseNow();
      throw new Error('socket hang up');
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    await untilState(recovery, ({ paused }) => paused !== undefined);
    return { simulator, recovery, pauseHandle: pauseHandle! };
  }
});

function restarts({ cluster }: Simulator): number {
  return cluster.effects.filter((effect) => effect.startsWith('restart')).length;
}

async function approvedWhilePaused(recoveries: Recoveries, cluster: Simulator['cluster']) {
  const pauseHandle = await pause(recoveries, cluster.name);
  const recovery = await recoveries.start(cluster);
  await approve(recovery);
  await untilState(recovery, ({ paused }) => paused !== undefined);
  return { recovery, pauseHandle };
}

async function respond(recovery: Recovery, decision: 'reject' | 'withdraw', by: string): Promise<void> {
  const { gate } = await untilState(recovery, (state) => state.gate !== undefined);
  await sendResponse(recovery, unsignedResponse(gate!, by, decision));
}

async function reading(workflowId: string): Promise<PauseReading> {
  const name = workflowId.replace('brake/', '');
  const left = misreadsLeft.get(name) ?? 0;
  if (left === 0) return await readRealPause({ workflowId });
  misreadsLeft.set(name, left - 1);
  return { state: 'off' };
}
