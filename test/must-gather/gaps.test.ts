import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { gapsIn } from '../../must-gather/gaps.ts';
import { masterOf, masters, unreachableBySsh, unresponsiveNode } from '../support/observations.ts';
import { healthyLook } from './support/archives.ts';

const readySince = '2026-11-22T11:50:00.000Z';

/** What is said to be missing where these Nodes are silent. */
function missingWith(...silent: string[]): string[] {
  const { observation, open } = healthyLook();
  observation.origin = 'must-gather';
  observation.signer = unknown('not gathered', 'leases');
  for (const name of masters) unreachableBySsh(observation, name);
  for (const name of silent)
    masterOf(observation, name).node = known({ ...unresponsiveNode(), readySince }, 'node.yaml');
  return gapsIn({ observation, open }, diagnose(observation, open)).map(({ what }) => what);
}

test('a must-gather that has the members of etcd and the masters leaves only what it cannot have', () => {
  assert.deepEqual(missingWith(), ['what the members of etcd say']);
});

test('the log of a silent kubelet is asked for, but not where all are silent for a reason that they share', () => {
  assert.ok(missingWith('master-1').includes('why the kubelet on master-1 does not report'));
  assert.ok(!missingWith(...masters).some((what) => what.includes('kubelet')));
});
