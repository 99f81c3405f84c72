import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gapsIn } from '../../../client/must-gather/gaps.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { masterOf, masters, unreachableBySsh, unresponsiveNode } from '../../support/observations.ts';
import { healthyGathering } from './support/archives.ts';

const readySince = '2026-11-22T11:50:00.000Z';

/** The gaps that are reported when the kubelets on these nodes are unresponsive. */
function missingWith(...unresponsive: string[]): string[] {
  const { observation, open } = healthyGathering();
  observation.origin = 'must-gather';
  observation.signer = unknown('not gathered', 'leases');
  for (const name of masters) unreachableBySsh(observation, name);
  for (const name of unresponsive)
    masterOf(observation, name).node = known({ ...unresponsiveNode(), readySince }, 'node.yaml');
  return gapsIn({ observation, open }, diagnose(observation, open)).map(({ what }) => what);
}

test('a must-gather with the masters and the etcd members lacks only the live member status', () => {
  assert.deepEqual(missingWith(), ['the status of the etcd members']);
});

test('the log of an unresponsive kubelet is requested, unless all kubelets are unresponsive', () => {
  assert.ok(missingWith('master-1').includes('why the kubelet on master-1 is not reporting'));
  assert.ok(!missingWith(...masters).some((what) => what.includes('kubelet')));
});
