import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { overridesOf, tick } from '../../../../activities/simulator/etcd/operator.ts';
import type { Plan } from '../../../../domain/run/plan.ts';
import { guardWorkflowId } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { etcdMasterIn, type TestEtcd } from '../../../activities/simulator/etcd/state.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { afterOutage } from '../../../support/etcd/quorum.ts';
import { abort, approve, retry } from '../../support/approvals/commands.ts';
import { checkHealth, latestRun } from '../../support/approvals/health-checks.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const fenced = ['prepare master-0', 'fence master-1', 'fence master-2', 'fence master-0'];
const restored = [...fenced, 'start master-0', 'release master-1', 'release master-2'];
const ours = ({ effects }: TestEtcd) => effects.filter((effect) => !effect.startsWith('operator:'));

describe('EtcdQuorumRestore', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters([
    'lost',
    'stopped',
    'back',
    'silent',
    'returns',
    'replaced',
    'manifest',
    'stuck',
    'unproved',
    'five',
    'alone',
  ]);
  const guardOf = (plan?: Plan) =>
    recoveries.temporal.client.workflow.getHandle(guardWorkflowId(plan!.cluster, plan!.pins.runId));

  async function approvedRun(
    cluster: TestEtcd,
    arrange: (simulator: Simulator) => void = () => {},
    request = {},
  ) {
    arrange(recoveries.host(cluster));
    const recovery = await recoveries.start(cluster, request, 'EtcdQuorumRestore');
    for (const by of ['ada', 'grace']) await approve(recovery, 'plan-1', by);
    return recovery;
  }

  it('is proposed by the health check, and restores after the second approval', async () => {
    const cluster = afterOutage('lost', 'runs', 'lost', 'lost');
    recoveries.host(cluster);
    const found = await checkHealth(recoveries, 'lost');
    assert.equal(found.recovery?.started, true, found.notProposed);
    const recovery = latestRun(recoveries, 'lost');
    await approve(recovery);
    assert.deepEqual(
      [(await untilApprovalRequest(recovery)).runbook, cluster.effects],
      ['EtcdQuorumRestore', []],
    );
    await approve(recovery, 'plan-1', 'ada');
    const { outcome, report } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, ours(cluster)], ['healed', restored]);
    assert.match(report, /## Data loss\s+- Kept: .*revision 80044/);
  });

  it('restores five members, which join one at a time', async () => {
    const cluster = afterOutage('five', 'lost', 'runs', 'lost', 'corrupt', 'runs');
    const { outcome } = await untilFinished(await approvedRun(cluster));
    assert.deepEqual(
      [outcome.status, ours(cluster).slice(6)],
      [
        'healed',
        ['start master-1', 'release master-0', 'release master-2', 'release master-3', 'release master-4'],
      ],
    );
    assert.equal(cluster.model.members.filter(({ learner }) => !learner).length, 5);
  });

  it('needs one approval on a single node whose inventory says so', async () => {
    const cluster = afterOutage('alone', 'corrupt');
    etcdMasterIn(cluster, 'master-0').quarantine['earlier'] = 'sound';
    cluster.policy.votes = { ...cluster.policy.votes, quorumRestore: 1 };
    recoveries.host(cluster);
    const recovery = await recoveries.start(
      cluster,
      { restore: { setBack: ['master-0'] } },
      'EtcdQuorumRestore',
    );
    await approve(recovery, 'plan-1', 'ada');
    const { outcome } = await untilFinished(recovery);
    assert.deepEqual(
      [outcome.status, ours(cluster)],
      ['healed', ['prepare master-0', 'fence master-0', 'start master-0']],
    );
  });

  it('starts stopped members only once a person has declared them intact, and requires follow-up for the third', async () => {
    const cluster = afterOutage('stopped', 'runs', 'stopped', 'lost');
    recoveries.host(cluster);
    assert.match((await checkHealth(recoveries, 'stopped')).notProposed ?? '', /reverted .*master-1/);
    const recovery = await approvedRun(cluster, undefined, { restore: { intact: ['master-1'] } });
    const { outcome } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, ours(cluster)], ['owed', ['start master-0, master-1']]);
    await recordHistory(recovery, 'quorum-owed');
  });

  it('ends as resolved if quorum returns before approval', async () => {
    const cluster = afterOutage('back', 'runs', 'lost', 'off');
    recoveries.host(cluster);
    const recovery = await recoveries.start(cluster, {}, 'EtcdQuorumRestore');
    await untilApprovalRequest(recovery);
    switchOn(cluster);
    assert.deepEqual([(await untilFinished(recovery)).outcome.status, cluster.effects], ['resolved', []]);
  });

  it('leaves a guard that fences the unreachable master when it returns, and lets it join', async () => {
    const cluster = afterOutage('silent', 'runs', 'lost', 'off');
    const { outcome, state } = await untilFinished(await approvedRun(cluster));
    assert.match(outcome.owed?.keptBy ?? '', /^workflow guard\/silent\//);
    cluster.effects = [];
    switchOn(cluster);
    assert.deepEqual(await guardOf(state.plan).result(), [
      'master-2 is fenced.',
      'master-2 is a voting member.',
    ]);
    assert.deepEqual(ours(cluster), ['fence master-2', 'release master-2']);
    await recordHistory(guardOf(state.plan), 'quorum-guard');
  });

  it('ends the guard when its master is replaced, and ignores any other signal', async () => {
    const { outcome, state } = await untilFinished(
      await approvedRun(afterOutage('replaced', 'runs', 'lost', 'off')),
    );
    assert.match(outcome.handOver ?? '', /`cpr recover replaced --replace master-2`/);
    for (const node of [null, 'master-0', 'master-2'])
      await guardOf(state.plan).signal('masterReplaced', node);
    assert.deepEqual(await guardOf(state.plan).result(), ['master-2 was replaced.']);
  });

  it('restores nothing if the unreachable master returns after fencing; an abort rolls everything back and ends the guard', async () => {
    const cluster = afterOutage('returns', 'runs', 'lost', 'off');
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.before('startQuorum', 1, () => switchOn(cluster)),
    );
    const { blocked, plan } = await untilBlocked(recovery);
    assert.match(blocked.error, /master-2 is reachable again/);
    await abort(recovery);
    const { report } = await recovery.result();
    await guardOf(plan).result();
    assert.deepEqual(ours(cluster).slice(3), ['unfence master-1', 'unfence master-0']);
    assert.doesNotMatch(report, /Data loss/);
    await recordHistory(recovery, 'quorum-aborted');
  });

  it('disables the quorum guard for one revision if a master cannot be added otherwise', async () => {
    const cluster = afterOutage('manifest', 'runs', 'lost', 'lost');
    const recovery = await approvedRun(cluster, (simulator) => {
      simulator.before('admitNext', 1, () => (etcdMasterIn(cluster, 'master-2').manifest = 'differs'));
      simulator.before('readEtcdGate', 2, () => [1, 2, 3].map(() => tick(cluster)));
    });
    const { outcome, report } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, overridesOf(cluster)], ['healed', undefined]);
    assert.match(report, /created while .*guard was disabled/);
    await recordHistory(recovery, 'quorum-restored');
  });

  it('does not bring back the old data if aborted after the restore', async () => {
    const cluster = afterOutage('stuck', 'runs', 'lost', 'lost');
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.fail('bringApiBack', 'NotYetHealthy'),
    );
    await untilBlocked(recovery);
    await abort(recovery);
    assert.match(
      (await recovery.result()).outcome.handOver ?? '',
      /Still to do: .*Add master-1 and master-2/,
    );
    assert.deepEqual(ours(cluster), [...fenced, 'start master-0']);
  });

  it('does not report recovery while verification fails, and verification cannot be skipped', async () => {
    const cluster = afterOutage('unproved', 'runs', 'lost', 'lost');
    const recovery = await approvedRun(cluster, (simulator) =>
      simulator.fail('proveQuorumServes', 'NotYetHealthy'),
    );
    assert.deepEqual((await untilBlocked(recovery)).blocked.choices, ['retry', 'abort']);
    await retry(recovery, 'verify-serving');
    assert.deepEqual([(await untilFinished(recovery)).outcome.status, ours(cluster)], ['healed', restored]);
  });
});

function switchOn(cluster: TestEtcd): void {
  Object.assign(etcdMasterIn(cluster, 'master-2'), { ssh: true, stopped: false });
}
