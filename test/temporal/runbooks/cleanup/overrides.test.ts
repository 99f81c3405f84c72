import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setAbandonedOverride } from '../../../../activities/simulator/overrides.ts';
import { nodeIn } from '../../../../activities/simulator/state.ts';
import { watchdogId } from '../../../../domain/overrides/override.ts';
import { planOf } from '../../../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../../../domain/run/run.ts';
import type { CleanupPlan } from '../../../../domain/runbooks/cleanup/parameters.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { healthyCluster } from '../../../activities/simulator/state.ts';
import { approve, retry, skip } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { untilApprovalRequest, untilBlocked, untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const stepId = 'lease-etcd-unsafe-override';

describe('A temporary override that was never reverted', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['left', 'changed', 'skipped', 'stuck', 'both']);

  /** A run that holds an override, and its watchdog. No worker polls their queue, so both idle until terminated. */
  async function withOpenOverride(
    cluster: string,
  ): Promise<{ simulator: Simulator; found: string; terminate: () => Promise<void> }> {
    const simulator = recoveries.host(healthyCluster(cluster));
    const found = contentOf(simulator);
    const { workflow } = recoveries.temporal.client;
    const begin = (type: string, workflowId: string) =>
      workflow.start(type, { workflowId, taskQueue: 'nobody', args: [] });
    const owner = await begin('EtcdRecovery', recoveryWorkflowId(cluster));
    const watchdog = await begin('OverrideLease', watchdogId(cluster));
    setAbandonedOverride(simulator.cluster, {
      target: 'etcd-unsafe-override',
      id: watchdog.firstExecutionRunId,
      owner: { workflow: owner.workflowId, run: owner.firstExecutionRunId },
      deadline: new Date().toISOString(),
    });
    const terminate = async () => {
      await owner.terminate('somebody was in a hurry');
      await watchdog.terminate('and this one too');
    };
    return { simulator, found, terminate };
  }

  const check = (cluster: string) => checkHealth(recoveries, cluster);
  const runOf = (cluster: string) => latestRun(recoveries, cluster);

  /** Abandons an override, runs a health check, and returns the Cleanup run that waits for approval to revert it. */
  async function proposed(cluster: string) {
    const { simulator, found, terminate } = await withOpenOverride(cluster);
    await terminate();
    const { recovery, notProposed } = await check(cluster);
    assert.equal(recovery?.started, true, notProposed);
    return { simulator, found, run: runOf(cluster) };
  }

  it('is found once its run and its watchdog are gone, and is reverted exactly after approval', async () => {
    const { simulator, found, terminate } = await withOpenOverride('left');
    const { cluster } = simulator;
    assert.deepEqual(codesOf(await check('left')), [], 'its watchdog is open');
    await terminate();
    const first = await check('left');
    assert.deepEqual(codesOf(first), ['OverrideLeaseLeft']);
    assert.equal(
      first.recovery?.sentence,
      'Started Cleanup for left. Nothing is changed until its plan is approved.',
      first.notProposed,
    );

    const { plan, runbook, node, gate } = await untilApprovalRequest(runOf('left'));
    assert.deepEqual([runbook, node, gate?.risk, plan?.target], ['Cleanup', undefined, 'reversible', 'left']);
    const [planned] = planOf<CleanupPlan>('Cleanup', plan!).pins.leases;
    assert.equal(planned?.lease.owner.workflow, 'recovery/left');
    assert.deepEqual(cluster.effects, [], 'nothing is changed before approval');

    await approve(runOf('left'));
    const { outcome, report } = await untilFinished(runOf('left'));
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, ['put back etcd-unsafe-override']);
    assert.equal(contentOf(simulator), found);
    assert.match(report, /etcd-unsafe-override is not set/);
    assert.deepEqual((await check('left')).findings, []);
  });

  it('is not overwritten if it is modified after approval: the step blocks until that change is reverted', async () => {
    const { simulator, found, run } = await proposed('changed');
    simulator.before('restoreLease', 1, modifyExternally);
    await approve(run);
    const { blocked } = await untilBlocked(run);
    assert.deepEqual([blocked.stepId, blocked.errorType], [stepId, 'LeaseForeign']);
    assert.match(blocked.error, /NonHANonProductionUnstableEtcd is false/);
    assert.match(blocked.advice ?? '', /Find out who.*cpr explain lease/);
    assert.match(contentOf(simulator), /"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":false/);

    simulator.cluster.etcdObject = JSON.parse(found);
    await retry(run, stepId);
    assert.equal((await untilFinished(run)).outcome.status, 'healed');
    assert.deepEqual(simulator.cluster.effects, []);
  });

  it('stays in place if its step is skipped, and the next check reports it', async () => {
    const { simulator, run } = await proposed('skipped');
    simulator.before('restoreLease', 1, modifyExternally);
    await approve(run);
    const { blocked } = await untilBlocked(run);
    assert.deepEqual(blocked.choices, ['retry', 'skip', 'abort']);
    const theirs = contentOf(simulator);
    await skip(run, stepId);
    const { outcome } = await untilFinished(run);
    assert.equal(outcome.status, 'healed');
    assert.match(outcome.sentence, /skipped steps: lease-/);
    assert.equal(contentOf(simulator), theirs);
    const [finding] = (await check('skipped')).findings;
    assert.deepEqual(finding?.remedy, { page: 'docs/findings.md#overrideleaseleft' });
  });

  it('is not reported as reverted while it is still set', async () => {
    const { simulator, run } = await proposed('stuck');
    simulator.intercept('restoreLease', async (perform) => {
      const overridden = simulator.cluster.etcdObject;
      const end = await perform();
      simulator.cluster.etcdObject = overridden;
      return end;
    });
    await approve(run);
    const { blocked } = await untilBlocked(run);
    assert.deepEqual([blocked.stepId, blocked.errorType], ['verify', 'NotYetHealthy']);
    assert.match(blocked.error, /overridden by recovery\/stuck/);
    await run.terminate('the test is over');
  });

  it('is reverted in the same run as the leftovers on a node, and before them', async () => {
    const { simulator, terminate } = await withOpenOverride('both');
    const { cluster } = simulator;
    nodeIn(cluster, 'master-1').backups['0b1c2d3e4f50'] = { sha256: 'de'.repeat(32), kind: 'rejected' };
    await terminate();
    assert.deepEqual(codesOf(await check('both')), ['OverrideLeaseLeft', 'UnfinishedRecoveryOnNode']);
    await approve(runOf('both'));
    const { steps, node } = await untilState(runOf('both'), ({ phase }) => phase === 'closed');
    assert.equal(node, 'master-1');
    assert.deepEqual(
      steps.map(({ id, state }) => [id, state]),
      [
        [stepId, 'done'],
        ['conclude-0b1c2d3e4f50', 'done'],
        ['verify', 'done'],
      ],
    );
    assert.deepEqual((await check('both')).findings, []);
  });
});

function modifyExternally(cluster: Simulator['cluster']): void {
  const text = JSON.stringify(cluster.etcdObject);
  cluster.etcdObject = JSON.parse(text.replace('UnstableEtcd":true', 'UnstableEtcd":false'));
}

/** Ignores the empty annotations map that remains after the annotation is removed. */
function contentOf({ cluster }: Simulator): string {
  return JSON.stringify(cluster.etcdObject, (key, value: unknown) =>
    key === 'annotations' && JSON.stringify(value) === '{}' ? undefined : value,
  );
}
