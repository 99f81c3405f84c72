import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Context } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import { practiceFaults } from '../../../activities/simulator/faults.ts';
import { nodeIn } from '../../../activities/simulator/state.ts';
import type { Plan } from '../../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { stateQuery } from '../../../workflows/messages.ts';
import { isMutating } from '../../support/mutating-activities.ts';
import { type Incident, incidents } from './incidents.ts';
import { type Runbook, startRecovery, untilBlockedOrFinished } from './recoveries.ts';
import { serveRestartable } from './restartable-site.ts';

/**
 * For each step that changes something, another master loses power in two runs. In one, that happens before the step
 * begins. In the other, the worker dies immediately before the step's change, and it happens while the worker is down.
 * Both runs must refuse the same changes.
 *
 * With `only`, it tests just these incidents, and just the steps whose safety check is a separate activity.
 */
export function describeSecondFaults(only?: string[]): void {
  // A test of every step makes dozens of runs. With more neighbors, it would reach its time limit on a slow machine.
  const concurrency = only ? 10 : 4;
  describe('a second fault while the worker is down', { concurrency }, () => {
    const site = serveRestartable();
    let clusters = 0;

    /** Runs until it ends or blocks. `beforeCall` sees each activity of the run, and may replace the worker. */
    async function run(runbook: Runbook, incident: Incident, beforeCall: (call: Call) => void) {
      const name = `second-${++clusters}`;
      const simulator = site.host(incident.cluster(name));
      const { cluster } = simulator;
      let effectsBefore = 0;
      let restarted: Promise<unknown> | undefined;
      const breakAnother = (plan: Plan) => {
        const other = ['master-0', 'master-2'].find((node) => node !== plan.target)!;
        // The kubelet's incidents have no model of etcd.
        if ('model' in cluster) practiceFaults['node-off'].inject(cluster as never, other);
        else Object.assign(nodeIn(cluster, other), { sshReachable: false, kubeletActive: false });
        effectsBefore = cluster.effects.length;
      };
      const wrap = (activity: string) => async (input: never) => {
        const { workflowExecution } = Context.current().info;
        if (workflowExecution?.workflowId === recoveryWorkflowId(name)) {
          const { steps, plan } = await site.temporal.client.workflow
            .getHandle(recoveryWorkflowId(name))
            .query(stateQuery);
          const step = steps.find(({ state }) => state === 'running')?.id;
          let isKilled = false;
          const kill = () => (isKilled = true);
          if (step) beforeCall({ step, activity, breakAnother: () => breakAnother(plan!), kill });
          if (isKilled) {
            restarted = worker
              .stop()
              .then(async () => (worker = await site.startWorker(name, { activities })));
            await Context.current().cancelled;
          }
        }
        return await simulator.activities[activity as 'restartKubelet'](input).catch(withoutBackoff);
      };
      const names = Object.keys(simulator.activities).filter(
        (one) => !/^(decide|object|verifyStatement)/.test(one),
      );
      const activities = Object.fromEntries(names.map((activity) => [activity, wrap(activity)]));
      let worker = await site.startWorker(name, { activities });
      const recovery = await startRecovery(site.temporal, { cluster: name, ...incident.request }, runbook);
      await site.approve(recovery);
      const { blocked, outcome, plan } = await untilBlockedOrFinished(recovery);
      const effects = cluster.effects
        .slice(effectsBefore)
        .map((effect) => effect.replaceAll(plan!.pins.runId, 'RUN').replaceAll(name, 'NAME'));
      if (blocked) await recovery.terminate();
      await restarted;
      await worker.stop();
      return {
        blocked: blocked && `${blocked.stepId} ${blocked.errorType}`,
        outcome: outcome?.reason ?? outcome?.status,
        effects,
      };
    }

    /** The steps with a change, and whether another activity precedes that change. */
    async function stepsOf(runbook: Runbook, incident: Incident): Promise<[string, boolean][]> {
      const calls: Call[] = [];
      await run(runbook, incident, (call) => calls.push(call));
      return [...Map.groupBy(calls, ({ step }) => step)]
        .filter(([, own]) => own.some(({ activity }) => isMutating(activity)))
        .map(([step, [first]]) => [step, !isMutating(first!.activity)]);
    }

    for (const [runbook, own] of Object.entries(incidents) as [Runbook, Record<string, Incident>][])
      for (const [title, incident] of Object.entries(own).filter(
        ([name, { abortAt }]) => !abortAt && (only?.includes(name) ?? true),
      ))
        it(`${runbook}: ${title}`, async () => {
          for (const [step, isSeparate] of await stepsOf(runbook, incident)) {
            if (only && !isSeparate) continue;
            const expected = await run(
              runbook,
              incident,
              once((call) => call.step === step, false),
            );
            const actual = await run(
              runbook,
              incident,
              once((call) => call.step === step && isMutating(call.activity), true),
            );
            // An interrupted attempt may have made its change, so the run asks a person instead of rolling back.
            const wasWithdrawn = expected.outcome === 'QuorumLost' && actual.blocked !== undefined;
            const blocked = { blocked: `${step} PreconditionFailed`, outcome: undefined, effects: [] };
            assert.deepEqual(actual, wasWithdrawn ? blocked : expected, step);
          }
        });
  });
}

interface Call {
  step: string;
  activity: string;
  breakAnother(): void;
  kill(): void;
}

function once(isDue: (call: Call) => boolean, kills: boolean): (call: Call) => void {
  let isDone = false;
  return (call) => {
    if (isDone || !isDue(call)) return;
    isDone = true;
    if (kills) call.kill();
    call.breakAnother();
  };
}

function withoutBackoff(error: unknown): never {
  throw error instanceof ApplicationFailure ? Object.assign(error, { nextRetryDelay: '10ms' }) : error;
}
