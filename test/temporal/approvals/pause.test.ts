import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { readBrake as readRealPause } from '../../../activities/engine/temporal/pause.ts';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { brokenCluster, healthyCluster } from '../../activities/simulator/state.ts';
import { abort, approve } from '../support/approvals/commands.ts';
import { pause, resume } from '../support/approvals/pauses.ts';
import { untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

/** The pausable activities of KubeletAuthRecovery and the effect of each. */
const pausableEffects = {
  backUpKubelet: /^back up/,
  installBootstrapCredential: /^install bootstrap/,
  restartKubelet: /^restart/,
  approveKubeletCsr: /^approve/,
  installDurableBootstrap: /^graduate/,
};
const actions = Object.keys(pausableEffects) as (keyof typeof pausableEffects)[];

const names = [
  'paused',
  'neighbour',
  'aborted-paused',
  'undone-paused',
  'unreadable',
  'forms',
  'late-brake',
  'long-hold',
  ...actions,
];

/** Clusters whose pause state is currently unreadable. */
const unreadable = new Set<string>();

describe('Pausing the recoveries of a cluster', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names, {
    readBrake: async ({ workflowId }) => await reading(workflowId),
    awaitBrake: async ({ workflowId, unlike }) => {
      for (;;) {
        const seen = await reading(workflowId);
        if (seen.state !== unlike.state) return seen;
        await sleep(50);
      }
    },
  });

  it('a paused run starts no action, reports who paused it and why, and resumes at the same step', async () => {
    const { cluster, calls } = recoveries.host(brokenCluster('paused'));
    const pauseHandle = await pause(recoveries, 'paused');
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { paused, timeline } = await untilState(recovery, (state) => state.paused !== undefined);
    assert.equal(paused?.by, 'olga');
    assert.equal(paused?.reason, 'the switch is being replaced');
    assert.ok(timeline.some(({ text }) => text.startsWith('Paused by olga')));
    assert.deepEqual(cluster.effects, []);

    const observations = calls.filter((name) => name === 'observeControlPlane').length;
    await resume(pauseHandle);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.equal(state.paused, undefined);
    assert.equal(
      calls.filter((name) => name === 'observeControlPlane').length,
      observations + 3,
      'after the pause, before the restart, and for other faults at the end',
    );
  });

  for (const action of actions) {
    it(`a pause during ${action} lets it finish, and each remaining action runs once after resuming`, async () => {
      const simulator = recoveries.host(brokenCluster(action));
      const recovery = await recoveries.start(simulator.cluster);
      let pauseHandle: WorkflowHandle | undefined;
      simulator.intercept(action, async (perform, call) => {
        if (call === 1) pauseHandle = await pause(recoveries, action);
        return await perform();
      });
      await approve(recovery);
      const { phase } = await untilState(
        recovery,
        (state) => state.paused !== undefined || state.phase === 'closed',
      );
      assert.notEqual(phase, 'closed');
      const soFar = [...simulator.cluster.effects];
      assert.match(soFar.at(-1) ?? '', pausableEffects[action]);
      await resume(pauseHandle!);
      assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
      assert.deepEqual(simulator.cluster.effects.slice(0, soFar.length), soFar);
      assert.equal(simulator.cluster.effects.length, 5, 'each action runs once');
    });
  }

  it('a pause before the second attempt of an action prevents that attempt from starting', async () => {
    const simulator = recoveries.host(brokenCluster('late-brake'));
    let pauseHandle: WorkflowHandle | undefined;
    // The first attempt fails before it has any effect; recoveries are paused when the second one starts.
    simulator.intercept('installBootstrapCredential', async (perform, call) => {
      if (call > 1) return await perform();
      pauseHandle = await pause(recoveries, 'late-brake');
      throw new Error('socket hang up');
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { steps } = await untilState(recovery, (state) => state.paused !== undefined);
    assert.equal(steps.find(({ id }) => id === 'bootstrap')?.state, 'pending');
    assert.deepEqual(simulator.cluster.effects, ['back up master-1']);
    await resume(pauseHandle!);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('after a pause just before the restart, the other masters are checked again', async () => {
    const simulator = recoveries.host(brokenCluster('long-hold'));
    let pauseHandle: WorkflowHandle | undefined;
    simulator.intercept('recordCsrs', async (perform, call) => {
      if (call === 1) pauseHandle = await pause(recoveries, 'long-hold');
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { pastPointOfNoReturn } = await untilState(recovery, (state) => state.paused !== undefined);
    assert.equal(pastPointOfNoReturn, undefined);
    const soFar = simulator.calls.length;
    await resume(pauseHandle!);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(simulator.calls.slice(soFar, soFar + 4), [
      'observeControlPlane',
      'objectToRestart',
      'recordCsrs',
      'restartKubelet',
    ]);
  });

  it('pausing one cluster does not pause another', async () => {
    recoveries.host(healthyCluster('neighbour'));
    const pauseHandle = await pause(recoveries, 'neighbour');
    const { cluster } = recoveries.host(brokenCluster('forms'));
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.ok(!state.timeline.some(({ text }) => text.startsWith('Paused')));
    await resume(pauseHandle);
  });

  it('a paused run that has changed nothing ends immediately when it is aborted', async () => {
    const { cluster } = recoveries.host(brokenCluster('aborted-paused'));
    const pauseHandle = await pause(recoveries, 'aborted-paused');
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    await untilState(recovery, (state) => state.paused !== undefined);
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.deepEqual(cluster.effects, []);
    await resume(pauseHandle);
  });

  it('the rollback after an abort also waits until recoveries are resumed', async () => {
    const simulator = recoveries.host(brokenCluster('undone-paused'));
    let pauseHandle: WorkflowHandle | undefined;
    simulator.intercept('installBootstrapCredential', async (perform) => {
      pauseHandle = await pause(recoveries, 'undone-paused');
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    await untilState(recovery, (state) => state.paused !== undefined);
    await abort(recovery);
    await untilState(
      recovery,
      ({ paused, timeline }) =>
        paused !== undefined && timeline.some(({ text }) => text === 'Aborted while paused'),
    );
    assert.ok(!simulator.cluster.effects.includes('restore master-1'));
    await resume(pauseHandle!);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.equal(simulator.cluster.effects.at(-1), 'restore master-1');
  });

  it('an unreadable pause state is treated as paused, and the run reports it', async () => {
    const { cluster } = recoveries.host(brokenCluster('unreadable'));
    unreadable.add('unreadable');
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { paused } = await untilState(recovery, (state) => state.paused !== undefined);
    assert.match(paused?.reason ?? '', /treated as paused: .*permission denied/);
    assert.equal(paused?.assumed, true);
    assert.deepEqual(cluster.effects, []);
    unreadable.delete('unreadable');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });
});

async function reading(workflowId: string): Promise<PauseReading> {
  if (unreadable.has(workflowId.replace('brake/', '')))
    return { state: 'unknown', because: 'permission denied' };
  return await readRealPause({ workflowId });
}
