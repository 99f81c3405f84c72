import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { nodeIn, type SimulatedNode } from '../../../../activities/simulator/state.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import type { CleanupPlan } from '../../../../domain/runbooks/cleanup/parameters.ts';
import { healthyEtcd } from '../../../activities/simulator/etcd/state.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { brokenCluster, healthyCluster } from '../../../activities/simulator/state.ts';
import { approve, retry, skip } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { untilApprovalRequest, untilBlocked, untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = ['proposed', 'skipping', 'sick', 'clean', 'stuck', 'half', 'gone', 'paused'];
const leftRunId = '0b1c2d3e4f50';

describe(
  'Cleanup of the leftovers of a terminated run on a node',
  { concurrency: 4, timeout: 540_000 },
  () => {
    const recoveries = serveClusters(names);

    /** A healthy cluster. On master-1 a run was terminated after the node had recovered, before the run's last steps. */
    function leftBehind(name: string): { simulator: Simulator; node: SimulatedNode } {
      const simulator = recoveries.host(healthyCluster(name));
      const node = nodeIn(simulator.cluster, 'master-1');
      node.backups[leftRunId] = { sha256: 'de'.repeat(32), kind: 'rejected' };
      node.restarts.push(`${leftRunId}/1`);
      node.bootstrap = { sha256: '0a'.repeat(32), kind: 'temporary', by: leftRunId };
      return { simulator, node };
    }

    const check = (cluster: string) => checkHealth(recoveries, cluster);
    const runOf = (cluster: string) => latestRun(recoveries, cluster);
    const clean = (name: string) => recoveries.start({ name }, {}, 'Cleanup');

    it('is proposed by a health check, runs after approval, and the next check finds nothing', async () => {
      const { node } = leftBehind('proposed');
      const found = await check('proposed');
      assert.deepEqual(
        found.findings.map(({ code }) => code),
        ['TemporaryCredentialLeft', 'UnfinishedRecoveryOnNode'],
      );
      assert.equal(found.recovery?.started, true, found.notProposed);
      const { plan, runbook } = await untilApprovalRequest(runOf('proposed'));
      assert.equal(runbook, 'Cleanup');
      assert.equal(plan && planOf<CleanupPlan>('Cleanup', plan).pins.bootstrap?.runId, leftRunId);
      assert.equal(node.bootstrap.kind, 'temporary', 'nothing is changed before approval');

      await approve(runOf('proposed'));
      const { outcome, report } = await untilFinished(runOf('proposed'));
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.match(report, new RegExp(`/var/lib/kubelet-recovery/${leftRunId}`));
      assert.equal(node.bootstrap.kind, 'durable');
      assert.deepEqual(node.concluded, { [leftRunId]: 'cleaned up' });
      assert.deepEqual((await check('proposed')).findings, []);
    });

    it('continues after a skipped step, and reports what remains', async () => {
      const { simulator, node } = leftBehind('skipping');
      simulator.fail('installDurableBootstrap', 'PreconditionFailed', 100);
      simulator.fail('concludeRun', 'PreconditionFailed', 100);
      const run = await clean('skipping');
      await approve(run);
      for (const stepId of ['bootstrap', `conclude-${leftRunId}`]) {
        const { blocked } = await untilState(run, (state) => state.blocked?.stepId === stepId);
        assert.deepEqual(blocked?.choices, ['retry', 'skip', 'abort']);
        await skip(run, stepId);
      }
      const { outcome } = await untilFinished(run);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.match(outcome.evidence.map(({ fact }) => fact).join(), /skipped steps/);
      assert.equal(node.bootstrap.kind, 'temporary');
    });

    it('is refused on an unhealthy node, where the health check proposes the recovery instead', async () => {
      const simulator = recoveries.host(brokenCluster('sick'));
      nodeIn(simulator.cluster, 'master-1').backups[leftRunId] = {
        sha256: 'de'.repeat(32),
        kind: 'rejected',
      };
      const { outcome } = await untilFinished(await clean('sick'));
      assert.equal(outcome.reason, 'RecoveryNeededFirst', outcome.sentence);
      const { recovery, findings } = await check('sick');
      assert.deepEqual(
        findings.map(({ code }) => code),
        ['KubeletClientCredentialLost', 'UnfinishedRecoveryOnNode'],
      );
      assert.match(recovery?.sentence ?? '', /^Started KubeletAuthRecovery for master-1/);
      await runOf('sick').terminate('the test is over');
    });

    it('resumes the remediators that a terminated run left paused, and none that a person paused', async () => {
      const cluster = healthyEtcd('paused');
      recoveries.host(cluster);
      cluster.model.paused = [{ name: 'masters', by: leftRunId }];
      const found = await check('paused');
      assert.deepEqual(
        found.findings.map(({ code }) => code),
        ['RemediatorLeftPaused'],
      );
      assert.match(found.recovery?.sentence ?? '', /Cleanup/);
      await untilApprovalRequest(runOf('paused'));
      assert.deepEqual(cluster.effects, []);
      await approve(runOf('paused'));
      const { outcome } = await untilFinished(runOf('paused'));
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.match(outcome.evidence.map(({ fact }) => fact).join(), /no remediator .*paused/);
      assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
      assert.deepEqual((await check('paused')).findings, []);

      cluster.model.paused = [{ name: 'masters', by: 'anna' }];
      assert.deepEqual((await check('paused')).findings, []);
    });

    it('is refused when nothing is left', async () => {
      recoveries.host(healthyCluster('clean'));
      const { outcome } = await untilFinished(await clean('clean'));
      assert.deepEqual([outcome.status, outcome.reason], ['refused', 'NothingLeft']);
    });

    it('ends as resolved if the leftovers were removed before approval', async () => {
      const { node } = leftBehind('gone');
      const run = await clean('gone');
      await untilApprovalRequest(run);
      node.concluded[leftRunId] = 'cleaned up';
      node.bootstrap = { sha256: 'd0'.repeat(32), kind: 'durable' };
      await approve(run);
      const { outcome } = await untilFinished(run);
      assert.equal(outcome.status, 'resolved', outcome.sentence);
    });

    it('blocks if leftovers remain at the end', async () => {
      const { simulator, node } = leftBehind('stuck');
      simulator.intercept('concludeRun', async (perform) => {
        const done = await perform();
        node.halfWritten['another'] = ['/etc/kubernetes/kubeconfig.cpr-another'];
        return done;
      });
      const run = await clean('stuck');
      await approve(run);
      const { blocked } = await untilBlocked(run);
      assert.deepEqual([blocked.stepId, blocked.errorType], ['verify', 'NotYetHealthy']);
      assert.match(blocked.error, /another/);
      delete node.halfWritten['another'];
      await retry(run, 'verify');
      assert.equal((await untilFinished(run)).outcome.status, 'healed');
    });

    it('counts as irreversible when it deletes partially written files', async () => {
      const simulator = recoveries.host(healthyCluster('half'));
      const node = nodeIn(simulator.cluster, 'master-1');
      node.halfWritten[leftRunId] = [`/etc/kubernetes/kubeconfig.cpr-${leftRunId}`];
      const run = await clean('half');
      assert.equal((await untilApprovalRequest(run)).gate?.risk, 'irreversible');
      await approve(run);
      assert.equal((await untilFinished(run)).outcome.status, 'healed');
      assert.deepEqual(node.halfWritten, {});
    });
  },
);

describe('The node state of a recovery', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['terminated', 'ended']);

  it('is marked as finished once the node has recovered', async () => {
    const { cluster } = recoveries.host(brokenCluster('ended'));
    const run = await recoveries.start(cluster);
    await approve(run);
    assert.equal((await untilFinished(run)).outcome.status, 'healed');
    assert.deepEqual(Object.values(nodeIn(cluster, 'master-1').concluded), ['healed']);
  });

  it('is found after a termination, credential included, and the next recovery continues from there', async () => {
    const simulator = recoveries.host(brokenCluster('terminated'));
    const { cluster } = simulator;
    const run = await recoveries.start(cluster);
    simulator.fail('restartKubelet', 'PreconditionFailed', 1);
    await approve(run);
    await untilBlocked(run);
    const check = () => checkHealth(recoveries, 'terminated', false);
    assert.deepEqual(codesOf(await check()), ['KubeletAuthenticationFault'], 'an open run has no leftovers');

    await run.terminate('somebody was in a hurry');
    const found = await check();
    const leftovers = ['TemporaryCredentialLeft', 'UnfinishedRecoveryOnNode'];
    assert.deepEqual(codesOf(found), ['KubeletAuthenticationFault', ...leftovers]);
    assert.deepEqual(found.findings[0]?.remedy, { runbook: 'KubeletAuthRecovery', target: 'master-1' });

    const next = await recoveries.start(cluster);
    await approve(next);
    assert.equal((await untilFinished(next)).outcome.status, 'healed');
    assert.deepEqual(
      codesOf(await check()),
      ['UnfinishedRecoveryOnNode'],
      'the first run still has no recorded outcome',
    );
  });
});
