import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { misconfigureKubelet } from '../../../../activities/configuration/simulated.ts';
import { abort, approve } from '../../support/approvals/commands.ts';
import { checkHealth, codesOf, latestRun } from '../../support/approvals/health-checks.ts';
import { incidents } from '../../support/incidents.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const withSwap = incidents['ConfigurationRepair']!['swap']!.cluster;
const withEdit = incidents['ConfigurationRollback']!['edited file']!.cluster;

describe('repairs of a configuration', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(['swap', 'useless', 'unobserved', 'hidden', 'restarting', 'gone']);

  it('are proposed by the health check while the API is down', async () => {
    const cluster = Object.assign(withSwap('swap'), { apiReachable: false });
    recoveries.host(cluster).before('verifyRepair', 1, () => (cluster.apiReachable = true));
    const found = await checkHealth(recoveries, 'swap');
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'swap');
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    assert.deepEqual(codesOf(await checkHealth(recoveries, 'swap')), []);
    await recordHistory(recovery, 'configuration-repaired');
  });

  it('keep their approval if the recheck sees the kubelet between a start and its exit', async () => {
    const cluster = withSwap('restarting');
    const node = Object.values(cluster.nodes).find((one) => one.misconfigured)!;
    const misconfigured = node.misconfigured!;
    const simulator = recoveries.host(cluster);
    simulator.before('observeControlPlane', 2, () => delete node.misconfigured);
    simulator.before('observeControlPlane', 3, () => (node.misconfigured = misconfigured));
    const recovery = await recoveries.start(cluster, {}, 'ConfigurationRepair');
    await approve(recovery);
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
  });

  it('end as resolved if the fault stays away', async () => {
    const { cluster } = recoveries.host(withSwap('gone'));
    const recovery = await recoveries.start(cluster, {}, 'ConfigurationRepair');
    await untilApprovalRequest(recovery);
    for (const node of Object.values(cluster.nodes)) {
      delete node.misconfigured;
      node.kubeletActive = true;
    }
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'resolved');
    assert.deepEqual(cluster.effects, []);
  });

  it('undo a rollback that does not help, but not on a master where it did', async () => {
    const cluster = withEdit('useless');
    misconfigureKubelet(cluster, 'master-2', 'edit');
    recoveries
      .host(cluster)
      .before('verifyRepair', 2, () => (cluster.nodes['master-2']!.misconfigured!.isRepaired = false));
    const recovery = await recoveries.start(cluster, {}, 'ConfigurationRollback');
    await approve(recovery);
    const { outcome, report } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, outcome.reason], ['refused', 'RepairDidNotHelp']);
    assert.deepEqual(cluster.effects, [
      'run restore master-1',
      'run restore master-2',
      'rollback restore master-2',
    ]);
    assert.match(report, /^- maxPods: 250\n\+maxPods: 110$/m);
    await recordHistory(recovery, 'configuration-rollback-undone');
  });

  it('do not report a recovery while another fault remains', async () => {
    const cluster = withEdit('hidden');
    recoveries
      .host(cluster)
      .before('verifyRepair', 1, () => misconfigureKubelet(cluster, 'master-1', 'swap'));
    const recovery = await recoveries.start(cluster, {}, 'ConfigurationRollback');
    await approve(recovery);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(state.finalCheck?.overview.masters[1]?.states?.kubelet, 'failing');
    assert.deepEqual([outcome.status, outcome.nextRunbook], ['owed', 'ConfigurationRepair']);
    assert.match(outcome.sentence, /not healthy yet: .*swap is on/);
  });

  it('ask a person if the result could not be observed', async () => {
    const cluster = withEdit('unobserved');
    const node = cluster.nodes['master-1']!;
    recoveries.host(cluster).before('verifyRepair', 1, () => (node.sshReachable = false));
    const recovery = await recoveries.start(cluster, {}, 'ConfigurationRollback');
    await approve(recovery);
    await untilBlocked(recovery);
    assert.deepEqual(cluster.effects, ['run restore master-1']);
    node.sshReachable = true;
    await abort(recovery);
    await untilFinished(recovery);
    assert.equal(cluster.effects.at(-1), 'rollback restore master-1');
  });
});
