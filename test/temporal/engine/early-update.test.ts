import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CompleteAsyncError, Context } from '@temporalio/activity';
import type { Activities } from '../../../activities/contract.ts';
import { withResend } from '../../../client/temporal/runs/messaging.ts';
import { approvalUpdate } from '../../../workflows/messages.ts';
import { simulate } from '../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { refusalOf, startRecovery } from '../support/recoveries.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { withWorker } from '../support/workers.ts';

test('an approval that joins the workflow task which opens its request is resent', async (t) => {
  const temporal = await startTestTemporal();
  t.after(() => temporal.close());
  const simulator = simulate(brokenCluster('lab'));
  const decided = Promise.withResolvers<[Uint8Array, unknown]>();
  simulator.intercept('decideKubeletAuthRecovery', async (perform, call) => {
    if (call > 1) return await perform();
    decided.resolve([Context.current().info.taskToken, await perform()]);
    throw new CompleteAsyncError();
  });
  const options = { activities: { ...simulator.activities, ...temporalActivities } as Activities };
  const recovery = await startRecovery(temporal, { cluster: 'lab' });
  const [token, verdict] = await withWorker(temporal, options, () => decided.promise);
  // As after a killed worker: the plan is in the history, but no workflow task has processed it.
  await temporal.client.activity.complete(token, verdict);

  const refusals: string[] = [];
  const response = {
    gate: 'plan-1',
    nonce: 'unknown',
    decision: 'approve',
    by: 'grace',
    reason: 'test',
    cluster: 'lab',
  } as const;
  const sent = withResend(async () => {
    const update = recovery.executeUpdate(approvalUpdate, { args: [response] });
    refusals.push((await refusalOf(update)).type);
    return await update;
  });
  await withWorker(temporal, options, () => refusalOf(sent));
  // The second refusal shows that the request was open by then: the test cannot know its nonce.
  assert.deepEqual(refusals, ['NoGateOpen', 'WrongNonce']);
});
