import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Verdict } from '../../../domain/run/verdict.ts';
import type { Simulator } from '../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { abort, approve, resolveStep } from '../support/approvals/commands.ts';
import { refusalOf, untilBlocked, untilFinished, untilState } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

const because = { by: 'grace', reason: 'there is a nightly backup' };

describe('A blocked step', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['skippable', 'unskippable', 'at-once', 'gone']);

  it('can be skipped if the plan describes the consequence, and the report names who skipped it', async () => {
    const simulator = recoveries.host(brokenCluster('skippable', { remindEveryMs: 300 }));
    mayBeSkipped(simulator, 'backup');
    simulator.fail('backUpKubelet', 'NodeScriptFailed', 99);
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual(blocked.choices, ['retry', 'skip', 'abort']);
    assert.equal(blocked.skipMeans, 'nothing can be rolled back.');
    await untilState(recovery, ({ timeline }) =>
      timeline.some(({ text }) => text.startsWith('Step backup failed and is waiting for a decision since')),
    );

    const reason = 'there is a nightly backup.';
    await resolveStep(recovery, { ...because, reason, stepId: 'backup', action: 'skip' });
    const { outcome, state, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const skipped = state.steps.find(({ id }) => id === 'backup');
    assert.equal(skipped?.state, 'skipped');
    assert.match(skipped?.note ?? '', /grace: there is a nightly backup\. .*rolled back/);
    assert.match(report, /\| `backup` \| skipped \|/);
    assert.ok(!simulator.cluster.effects.includes('back up master-1'));
  });

  it('can only be retried or aborted if the plan does not allow skipping it', async () => {
    const simulator = recoveries.host(brokenCluster('unskippable'));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual(blocked.choices, ['retry', 'abort']);
    const skip = { ...because, stepId: blocked.stepId, action: 'skip' as const };
    const refusal = await refusalOf(resolveStep(recovery, skip));
    assert.equal(refusal.type, 'NotSkippable');
    await resolveStep(recovery, { ...skip, action: 'retry' });
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('accepts the first of several decisions and refuses the others', async () => {
    const simulator = recoveries.host(brokenCluster('at-once'));
    simulator.fail('installBootstrapCredential', 'NodeScriptFailed');
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    const retry = { ...because, stepId: blocked.stepId, since: blocked.since, action: 'retry' as const };
    const answers = await Promise.allSettled(
      ['ada', 'ben', 'cleo', 'dora'].map((by) => resolveStep(recovery, { ...retry, by })),
    );
    assert.equal(answers.filter(({ status }) => status === 'fulfilled').length, 1);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.equal(state.timeline.filter(({ text }) => text.includes('chose to retry')).length, 1);
  });

  it('that an abort cannot roll back can be left in place, and the outcome names it', async () => {
    const simulator = recoveries.host(brokenCluster('gone'));
    simulator.fail('restoreKubeletBackup', 'NodeScriptFailed', 99);
    const recovery = await recoveries.start(simulator.cluster);
    simulator.intercept('installBootstrapCredential', async (perform) => {
      await abort(recovery, because);
      return await perform();
    });
    await approve(recovery);
    for (const stepId of ['bootstrap', 'backup']) {
      const { blocked } = await untilState(recovery, (state) => state.blocked?.stepId === stepId);
      assert.deepEqual(blocked?.choices, ['retry', 'skip']);
      assert.match(blocked?.skipMeans ?? '', /changes stay in place/);
      await resolveStep(recovery, { ...because, stepId, action: 'skip' });
    }
    const { outcome, state, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.match(outcome.sentence, /bootstrap/);
    assert.doesNotMatch(outcome.sentence, /(?<!Possibly incomplete and not )rolled back/i);
    const left = state.steps.find(({ id }) => id === 'bootstrap');
    assert.match(left?.note ?? '', /Rollback skipped by grace .*injected: NodeScriptFailed/);
    assert.match(report, /Rollback skipped by grace/);
  });
});

/** Makes one step skippable; KubeletAuthRecovery has none. */
function mayBeSkipped(simulator: Simulator, stepId: string): void {
  simulator.intercept('decideKubeletAuthRecovery', async (perform) => {
    const verdict = structuredClone((await perform()) as Verdict);
    const plan = verdict.kind === 'proceed' ? verdict.plan : undefined;
    const step = plan?.steps.find(({ id }) => id === stepId);
    if (step) step.skipMeans = 'nothing can be rolled back.';
    return verdict;
  });
}
