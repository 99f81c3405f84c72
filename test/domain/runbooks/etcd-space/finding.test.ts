import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import type { PlatformName } from '../../../../domain/platform/platform.ts';
import { outlookOf } from '../../../../domain/runbooks/etcd-space/outlook.ts';
import { knownValue } from '../../../support/etcd/observations.ts';
import { type FullCluster, fullCluster, viewOf } from '../../../support/etcd/space.ts';

const gibibyte = 1024 ** 3;

function foundIn({ observation }: FullCluster) {
  return diagnose(observation, known({ runs: [], leaseWatched: false }, ''))[0];
}

test('the finding names EtcdSpace for the whole cluster', () => {
  const found = foundIn(fullCluster());
  assert.deepEqual([found?.code, found?.node, found?.remedy], ['EtcdOutOfSpace', undefined, remedy]);
});

const remedy = { runbook: 'EtcdSpace', target: 'lab' };

test('the finding says when an already compacted database is mostly free space', () => {
  const full = fullCluster();
  assert.doesNotMatch(foundIn(full)?.sentence ?? '', /free space/);
  for (const name of ['master-0', 'master-1', 'master-2'])
    knownValue(viewOf(full, name).status).dbInUseBytes = 9_000_000;
  assert.match(foundIn(full)?.sentence ?? '', /free space/);
});

const outlooks: [string, number, PlatformName, RegExp][] = [
  ['with free space', 2, 'openshift', /\(25%\).*Find out what wrote so much/],
  ['that is almost full, on OpenShift', 7, 'openshift', /soon be full.*to 32 GiB.*cannot lower it again/],
  ['that is almost full, on kubeadm', 7, 'kubeadm', /soon be full.*--quota-backend-bytes/],
];

for (const [name, file, platformName, expected] of outlooks) {
  test(`the outlook gives advice for a database ${name}`, () => {
    const space = { fileBytes: file * gibibyte, quotaBytes: 8 * gibibyte };
    assert.match(outlookOf({ space, kinds: [] }, { platformName }), expected);
  });
}

test('no larger quota is suggested at the maximum', () => {
  const space = { fileBytes: 31 * gibibyte, quotaBytes: 32 * gibibyte };
  assert.match(outlookOf({ space, kinds: [] }, {}), /the largest that OpenShift supports/);
});
