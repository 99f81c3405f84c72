import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { outlookOf } from '../../../../domain/runbooks/etcd-space/outlook.ts';
import { type FullCluster, fullCluster, viewOf } from '../../../support/etcd-space.ts';
import { knownValue } from '../../../support/etcd/observations.ts';

const gibibyte = 1024 ** 3;

function foundIn({ observation }: FullCluster) {
  return diagnose(observation, known({ runs: [], leaseWatched: false }, ''))[0];
}

test('the finding names EtcdSpace for the whole cluster', () => {
  const found = foundIn(fullCluster());
  assert.deepEqual([found?.code, found?.node, found?.remedy], ['EtcdOutOfSpace', undefined, remedy]);
});

const remedy = { runbook: 'EtcdSpace', target: 'lab' };

test('of a database that somebody has compacted already it says that only free space is left in it', () => {
  const full = fullCluster();
  assert.doesNotMatch(foundIn(full)?.sentence ?? '', /free space/);
  for (const name of ['master-0', 'master-1', 'master-2'])
    knownValue(viewOf(full, name).status).dbInUseBytes = 9_000_000;
  assert.match(
    foundIn(full)?.sentence ?? '',
    /refuses every write\. More than half of the file is free space/,
  );
});

const outlooks: [string, number, boolean, RegExp][] = [
  ['with room', 2, true, /\(25 %\).*Find out who wrote so much/],
  ['almost full, on OpenShift', 7, true, /soon be full.*to 32 GiB.*never lowers it again/],
  ['almost full, elsewhere', 7, false, /soon be full.*--quota-backend-bytes/],
];

for (const [name, file, isOpenShift, said] of outlooks) {
  test(`people are told what comes next of a database ${name}`, () => {
    const space = { fileBytes: file * gibibyte, quotaBytes: 8 * gibibyte };
    assert.match(outlookOf({ space, kinds: [], isOpenShift }), said);
  });
}

test('no larger quota is offered where there is none', () => {
  const space = { fileBytes: 31 * gibibyte, quotaBytes: 32 * gibibyte };
  assert.match(outlookOf({ space, kinds: [], isOpenShift: true }), /the largest that OpenShift offers/);
});
