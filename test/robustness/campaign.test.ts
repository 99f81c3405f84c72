import assert from 'node:assert/strict';
import { test } from 'node:test';
import { predictableFaultsOf, whyNotApplicable } from '../../lab/faults/index.ts';
import { MASTERS } from '../../lab/settings.ts';
import type { Write } from '../lab/support/writer.ts';
import { containsAny } from './invariants/leftovers.ts';
import { checkNoWriteLost, checkOneCluster, checkQuorumKept } from './invariants/writes.ts';
import { DISRUPTIONS, layerOf, scheduleOf } from './schedule.ts';

const schedules = Array.from({ length: 200 }, (_, seed) => scheduleOf(seed));

test('a seed always gives the same schedule', () => {
  assert.partialDeepStrictEqual(scheduleOf(6), {
    kubernetes: '1.34',
    masters: 1,
    faults: [{ name: 'etcd-full' }, { name: 'certificates-expired-after-shutdown' }],
    disruption: { kind: 'kill-temporal', seconds: 3 },
  });
});

test('the schedules cover every fault and disruption, and any 24 in a row every lab', () => {
  const catalog = predictableFaultsOf({ platform: 'kubeadm', masters: MASTERS });
  assert.ok(catalog.every((fault) => layerOf(fault) >= 0));
  assert.equal(
    new Set(schedules.flatMap(({ faults }) => faults.map(({ name }) => name))).size,
    catalog.length,
  );
  assert.equal(new Set(schedules.map(({ disruption }) => disruption?.kind)).size, DISRUPTIONS.length);
  assert.equal(
    new Set(schedules.slice(7, 31).map(({ kubernetes, masters }) => `${kubernetes} ${masters}`)).size,
    6,
  );
  for (const { faults, masters } of schedules)
    for (const { name, node } of faults)
      assert.equal(
        whyNotApplicable({ platform: 'kubeadm', masters: MASTERS.slice(0, masters) }, name, node),
        undefined,
      );
});

function write(second: number, more: Partial<Write> = {}): Write {
  const at = second * 1000;
  return {
    key: '',
    member: 'master-0',
    sentAt: at - 5,
    at,
    revision: second,
    clusterId: '1',
    hasData: true,
    ...more,
  };
}

test('a plan excuses only the writes between its revision and its approval', () => {
  const plans = [{ screen: 'Kept: everything up to revision 10 (time unknown).', from: 20_000, to: 30_000 }];
  checkNoWriteLost([write(11), write(19)], plans);
  for (const second of [10, 21])
    assert.throws(() => checkNoWriteLost([write(second)], plans), /no write lost/);
  assert.throws(
    () => checkNoWriteLost([write(11)], [{ ...plans[0]!, screen: 'Restart the kubelet.' }]),
    /no write lost/,
  );
});

test('a second cluster shows in the revisions, even with the same ID', () => {
  const restored = write(2, { revision: 1e9 });
  checkOneCluster([write(1), restored, write(3, { sentAt: 1500 })], []);
  assert.throws(() => checkOneCluster([write(1), restored, write(3)], []), /one cluster/);
  assert.throws(() => checkOneCluster([write(1), write(2, { revision: 1 })], []), /one cluster/);
});

test('an empty cluster is excused only as the injected fault', () => {
  const faults = [{ name: 'etcd-split', node: 'master-0' }];
  const writes = [write(1), write(2, { hasData: false }), write(3)];
  checkOneCluster(writes, faults);
  assert.throws(() => checkOneCluster(writes, []), /an empty cluster/);
  assert.throws(() => checkOneCluster([...writes, write(4, { hasData: false })], faults), /an empty cluster/);
});

test('writes may pause only if the plan says so, or a disruption began it', () => {
  const plan = {
    screen: 'Downtime: this is the only master. The API server and etcd keep running',
    from: 0,
    to: 41_000,
  };
  const writes = [write(20), write(40)];
  assert.throws(() => checkQuorumKept(writes, plan), /quorum kept/);
  assert.throws(() => checkQuorumKept(writes, plan, { from: 1000, to: 5000 }), /quorum kept/);
  assert.throws(() => checkQuorumKept([write(20)], plan), /quorum kept/);
  checkQuorumKept(writes, plan, { from: 20_100, to: 23_000 });
  checkQuorumKept(writes, { ...plan, screen: 'Expect downtime: the API is unavailable' });
});

test('a secret is found in a kubeconfig in a payload', () => {
  const payload = btoa(JSON.stringify({ key: btoa(`-----BEGIN PRIVATE KEY-----${'x'.repeat(20)}`) }));
  assert.ok(containsAny(`{"data":"${payload}"}`, ['PRIVATE KEY']));
  assert.ok(!containsAny(payload, ['AGE-SECRET-KEY']));
});
