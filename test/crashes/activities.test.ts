import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { failure } from '../../activities/common/failure.ts';
import { runbooks } from '../../domain/runbooks/index.ts';
import { type Interception, simulate, type Simulator } from '../activities/simulator/simulator.ts';
import { healthyCluster } from '../activities/simulator/state.ts';
import { isMutating } from '../support/mutating-activities.ts';
import { resolveStep, sendResponse, unsignedResponse } from '../temporal/support/approvals/commands.ts';
import { latestRun } from '../temporal/support/approvals/health-checks.ts';
import { type Incident, incidents } from '../temporal/support/incidents.ts';
import { recordHistory } from '../temporal/support/record-history.ts';
import {
  type Runbook,
  untilApprovalRequest,
  untilBlockedOrFinished,
} from '../temporal/support/recoveries.ts';
import { serveClusters } from '../temporal/support/served-clusters.ts';

type Name = keyof Simulator['activities'];
const mutating = (Object.keys(simulate(healthyCluster('any')).activities) as Name[]).filter(isMutating);

/** Skips the backoff, but not the limit on attempts. */
const injectedCrash = (when: string) =>
  ApplicationFailure.create({ message: `injected crash ${when} the effect`, nextRetryDelay: '10ms' });

/** Each use of an activity fails before its effect, fails again after it, and succeeds on Temporal's second retry. */
const crash: Interception = async (perform, call) => {
  if (call % 3 === 1) throw injectedCrash('before');
  const result = await perform();
  if (call % 3 === 2) throw injectedCrash('after');
  return result;
};

/** The first call fails with a non-retryable error, so the step blocks until a person retries it. */
const blockAfterEffect: Interception = async (perform, call) => {
  const result = await perform();
  if (call > 1) return result;
  throw failure('NodeScriptFailed', 'injected error after the effect');
};

const cases = runbooks.flatMap(({ name }) =>
  Object.entries(
    incidents[name] ?? assert.fail(`add an incident for ${name} to test/temporal/support/incidents.ts`),
  ).map(([title, incident]) => ({ runbook: name as Runbook, title, incident })),
);

describe('the end state after every mutating activity has failed', { concurrency: 12 }, () => {
  const recoveries = serveClusters(cases.map((_, index) => `crash-${index}`));
  const called = new Set<Name>();

  async function run(name: string, runbook: Runbook, incident: Incident, interception?: Interception) {
    const { abortAt } = incident;
    const simulator = recoveries.host(incident.cluster(name));
    // The watchdog that reverts an override never waits for a person.
    const affected = mutating.filter((activity) => interception === crash || activity !== 'restoreLease');
    for (const activity of affected) if (interception) simulator.intercept(activity, interception);
    if (abortAt) simulator.fail(abortAt, 'PreconditionFailed', Infinity);
    const recovery = await recoveries.start({ name }, incident.request, runbook);
    const { gate } = await untilApprovalRequest(recovery);
    for (const by of ['grace', 'radia'].slice(0, gate!.votesNeeded))
      await sendResponse(recovery, unsignedResponse(gate!, by));
    for (;;) {
      const { blocked } = await untilBlockedOrFinished(recovery);
      if (!blocked) break;
      const isAbort = blocked.error.includes('injected: PreconditionFailed');
      assert.ok(
        isAbort || interception === blockAfterEffect,
        `${blocked.stepId} is blocked: ${blocked.error}`,
      );
      await resolveStep(recovery, {
        stepId: blocked.stepId,
        action: isAbort ? 'abort' : 'retry',
        by: 'grace',
        reason: 'test',
      });
    }
    const { outcome, state } = await recovery.result();
    await incident.afterwards?.(simulator.cluster, state.plan!, recoveries.temporal.client);
    for (const activity of simulator.calls) called.add(activity);
    return {
      status: outcome.status,
      // A retry that finds its change in place reports `already-so`.
      steps: state.steps.map((step) => `${step.id} ${step.state.replace('already-so', 'done')}`),
      effects: simulator.cluster.effects.map((effect) => effect.replaceAll(state.plan!.pins.runId, 'RUN')),
    };
  }

  for (const [index, { runbook, title, incident }] of cases.entries()) {
    it(`${runbook}: ${title}`, async () => {
      const runWith = (interception?: Interception) => run(`crash-${index}`, runbook, incident, interception);
      const expected = await runWith();
      assert.equal(expected.status, incident.outcome ?? (incident.abortAt ? 'aborted' : 'healed'));
      assert.notDeepEqual(expected.effects, []);
      await recordHistory(
        latestRun(recoveries, `crash-${index}`),
        `${runbook}-${title.replaceAll(/\W+/g, '-')}`,
      );
      assert.deepEqual(await runWith(crash), expected, 'automatic retries');
      // A manual retry may repeat a restart on purpose, so the effects can differ.
      const { status, steps } = await runWith(blockAfterEffect);
      assert.deepEqual(
        { status, steps },
        { status: expected.status, steps: expected.steps },
        'manual retries',
      );
    });
  }

  after(() => {
    const missing = mutating.filter((name) => !called.has(name));
    assert.deepEqual(missing, [], 'no incident calls these mutating activities');
  });
});
