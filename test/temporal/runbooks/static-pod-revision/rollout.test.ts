import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../activities/common/failure.ts';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import { practiceFaults } from '../../../../activities/simulator/faults.ts';
import { healthyEtcd } from '../../../activities/simulator/etcd/state.ts';
import { abort, approve, retry } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

function stuck(name: string) {
  const cluster = { ...healthyEtcd(name), scripts: scriptHashes() };
  practiceFaults['installer-stuck'].inject(cluster, 'master-1');
  return cluster;
}

describe('StaticPodRevision', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(['stuck', 'corrected', 'lasting', 'lost-result', 'second-fault']);

  /** Returns a run that is blocked because its own revision is stuck too. */
  async function forcedInVain(name: string) {
    const cluster = stuck(name);
    cluster.rollout!.keepsFailing = true;
    recoveries.host(cluster);
    const recovery = await recoveries.start(cluster, {}, 'StaticPodRevision');
    await approve(recovery);
    const { blocked } = await untilBlocked(recovery);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['verify', 'ForcedRevisionStuck']);
    return { cluster, recovery };
  }

  it('is proposed by the health check, and forces one revision after the approval', async () => {
    const cluster = stuck('stuck');
    recoveries.host(cluster);
    const found = await checkHealth(recoveries, 'stuck');
    assert.deepEqual([codesOf(found), found.recovery?.started], [['RevisionStuck'], true]);
    const recovery = latestRun(recoveries, 'stuck');
    assert.deepEqual(
      [(await untilApprovalRequest(recovery)).runbook, cluster.effects],
      ['StaticPodRevision', []],
    );
    await approve(recovery);
    const { outcome, report } = await untilFinished(recovery);
    assert.match(report, /not a directory/);
    assert.deepEqual([outcome.status, cluster.effects], ['healed', ['force revision']]);
    assert.deepEqual(codesOf(await checkHealth(recoveries, 'stuck')), []);
    await recordHistory(recovery, 'revision-healed');
  });

  it('only waits again after the error was corrected', async () => {
    const { cluster, recovery } = await forcedInVain('corrected');
    cluster.rollout!.stuckOn = undefined;
    await retry(recovery, 'verify');
    const { outcome } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, cluster.effects], ['healed', ['force revision']]);
  });

  it('forces no second revision in a later run', async () => {
    const { cluster, recovery } = await forcedInVain('lasting');
    await abort(recovery);
    await untilFinished(recovery);
    const found = await checkHealth(recoveries, 'lasting');
    assert.deepEqual([codesOf(found), found.recovery], [['RevisionStuck'], undefined]);
    const { outcome } = await untilFinished(await recoveries.start(cluster, {}, 'StaticPodRevision'));
    assert.deepEqual([outcome.reason, cluster.effects], ['RevisionAlreadyForced', ['force revision']]);
  });

  it("forces only one revision if the script's result is lost", async () => {
    const cluster = stuck('lost-result');
    const losses = [failure('OutcomeUnknown', 'the script sent no result')];
    recoveries.host(cluster).intercept('forceNewRevision', async (perform) => {
      const result = await perform();
      const loss = losses.pop();
      if (loss) throw loss;
      return result;
    });
    const recovery = await recoveries.start(cluster, {}, 'StaticPodRevision');
    await approve(recovery);
    const { outcome } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, cluster.effects, losses], ['healed', ['force revision'], []]);
  });

  it('changes nothing if another master fails immediately before the change', async () => {
    const cluster = stuck('second-fault');
    recoveries.host(cluster).intercept('forceNewRevision', (perform) => {
      practiceFaults['node-off'].inject(cluster, 'master-2');
      return perform();
    });
    const recovery = await recoveries.start(cluster, {}, 'StaticPodRevision');
    await approve(recovery);
    const { blocked, pastPointOfNoReturn } = await untilBlocked(recovery);
    assert.deepEqual(
      [blocked.errorType, pastPointOfNoReturn, cluster.effects],
      ['PreconditionFailed', undefined, []],
    );
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });
});
