import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { overridesOf } from '../../../../activities/simulator/etcd/operator.ts';
import {
  breakMemberCertificate,
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  healthyEtcd,
} from '../../../activities/simulator/etcd/state.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';
import { finishedRun } from './approved-run.ts';

const names = [
  'etcd-replaced',
  'etcd-all-gated',
  'etcd-in-place',
  'etcd-copies-gated',
  'etcd-data-lost',
  'etcd-data-corrupt',
  'etcd-certificate',
  'etcd-removed-before',
  'etcd-healed-alone',
  'etcd-healed-at-gate',
  'etcd-five',
  'etcd-mid-roll-out',
];

describe('EtcdRecovery ends as', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters(names);

  it('healed after an address change: the member is replaced, every step runs once, and no override or pause remains', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-replaced'));
    const { spec } = structuredClone(cluster.etcdObject) as { spec: unknown };
    const { recovery, outcome, state, report } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, [
      'snapshot through master-0',
      'copy off node',
      'pause masters',
      'remove 8e9e05c52164694f',
      'set etcd-unsafe-override',
      'operator: revision 3',
      'put back etcd-unsafe-override',
      'operator: add a000000000000001',
      'operator: promote a000000000000001',
      'operator: revision 4',
      'resume masters',
    ]);
    assert.deepEqual((cluster.etcdObject as { spec: unknown }).spec, spec);
    assert.deepEqual(cluster.model.paused, [{ name: 'masters' }]);
    assert.deepEqual(state.pastPointOfNoReturn?.stepId, 'remove-member');
    for (const path of cluster.model.copies) assert.ok(report.includes(path), path);
    assert.match(report, /sudo rm -rf -- \/var\/lib\/etcd-recovery\//);
    assert.match(report, /member-removed-archive-20[?-]+ on master-2: .*every Secret/);
    await recordHistory(recovery, 'etcd-replaced');
  });

  it('healed on a release whose quorum guard also blocks certificates: the override unblocks them', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-all-gated', { kind: 'all-gated' }));
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(etcdMasterIn(cluster, 'master-2').inAllCerts, '10.78.0.23');
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('renew')));
  });

  it('healed on 4.17, where new copies of the certificates must be requested from the signer', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-copies-gated', { kind: 'copies-gated' }));
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(cluster.effects.includes('renew certificates of master-2'), String(cluster.effects));
  });

  it('healed in place if the policy requests it: the same member and data, and three voters throughout', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-in-place', { etcd: { inPlace: true } }));
    cluster.model.lag.machine = 'never';
    const { recovery, outcome, state } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(cluster.effects.includes('update 8e9e05c52164694f to 10.78.0.23'), String(cluster.effects));
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove') || effect.includes('add')));
    assert.equal(state.pastPointOfNoReturn, undefined);
    assert.deepEqual(
      cluster.model.members.map(({ id }) => id),
      ['8e9e05c52164694d', '8e9e05c52164694e', '8e9e05c52164694f'],
    );
    await recordHistory(recovery, 'etcd-healed-in-place');
  });

  it('healed after data was lost: the member is removed and added again, and the quorum guard stays on', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-data-lost'));
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(!cluster.effects.some((effect) => effect.includes('override')), String(cluster.effects));
    assert.ok(cluster.effects.includes('operator: add a000000000000001'));
  });

  it('healed after data was corrupted: the data is quarantined, and the report shows where it is and how to delete it', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-data-corrupt'), 'corrupt');
    const { outcome, report } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const order = cluster.effects.map((effect) => effect.split(' ')[0]);
    assert.ok(order.indexOf('quarantine') < order.indexOf('remove'), String(order));
    assert.match(report, /sudo rm -rf -- \/var\/lib\/etcd-quarantine-/);
  });

  it('healed after its certificate broke: the member stays, and a redeployment is forced under the override', async () => {
    const cluster = breakMemberCertificate(healthyEtcd('etcd-certificate'));
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')), String(cluster.effects));
    const at = (effect: string) => cluster.effects.indexOf(effect);
    assert.ok(at('set etcd-unsafe-override') < at('force redeployment'));
    assert.ok(at('force redeployment') < at('put back etcd-unsafe-override'));
  });

  it('healed when the operator has already removed the member: nothing is removed, and the rest is done', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-removed-before'));
    cluster.model.members.pop();
    const { outcome, state } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(!state.steps.some(({ id }) => id === 'remove-member'));
    assert.ok(!cluster.effects.some((effect) => effect.startsWith('remove')));
  });

  it('resolved when the operator repairs the cluster within its grace period: no approval is requested, and nothing is changed', async () => {
    const cluster = damageMemberData(
      healthyEtcd('etcd-healed-alone', { etcd: { operatorGraceMs: 600_000 } }),
    );
    const simulator = recoveries.host(cluster);
    simulator.before('observeEtcd', 3, () => {
      etcdMasterIn(cluster, 'master-2').data = 'sound';
    });
    const recovery = await recoveries.startEtcd(cluster);
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    assert.equal(state.gate, undefined);
    assert.ok(state.timeline.some(({ text }) => text.includes('operator has 600 s')));
    assert.deepEqual(cluster.effects, []);
    await recordHistory(recovery, 'etcd-healed-by-operator');
  });

  it('resolved when the fault goes away while the run waits for approval', async () => {
    const cluster = damageMemberData(healthyEtcd('etcd-healed-at-gate'));
    recoveries.host(cluster);
    const recovery = await recoveries.startEtcd(cluster);
    await untilApprovalRequest(recovery);
    etcdMasterIn(cluster, 'master-2').data = 'sound';
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'resolved', outcome.sentence);
    assert.deepEqual(cluster.effects, []);
  });

  it('healed with five voters: the quorum guard lets the operator act, so it stays on', async () => {
    const masters = ['master-0', 'master-1', 'master-2', 'master-3', 'master-4'];
    const cluster = changeMemberAddress(healthyEtcd('etcd-five', { masters }), 'master-4');
    cluster.model.lag.revision = 10;
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(!cluster.effects.some((effect) => effect.includes('override')), String(cluster.effects));
    assert.equal(overridesOf(cluster), undefined);
    assert.equal(cluster.model.members.length, 5);
  });

  it('healed when the address changed during a rollout and the certificates stayed stale', async () => {
    const cluster = changeMemberAddress(healthyEtcd('etcd-mid-roll-out'));
    const { model } = cluster;
    model.latest = 3;
    model.revisions[3] = { ...model.revisions[2], 'master-2': '10.78.0.23' };
    for (const name of ['master-0', 'master-1']) etcdMasterIn(cluster, name).revision = 3;
    model.lag.installer = 8;
    const { outcome } = await finishedRun(recoveries, cluster);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.ok(cluster.effects.includes('renew certificates of master-2'), String(cluster.effects));
  });
});
