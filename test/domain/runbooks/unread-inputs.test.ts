import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDecideActivities } from '../../../activities/engine/decide/index.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { unknown } from '../../../domain/cluster/reading.ts';
import { decisionOn } from '../../support/decisions.ts';
import { decideEtcd, outcomeOf } from '../../support/etcd/decisions.ts';
import { dataCorrupt } from '../../support/etcd/faults.ts';
import { etcdMaster } from '../../support/etcd/observations.ts';
import { healthyObservation } from '../../support/observations.ts';

for (const [master, readings] of [
  ['master-2', ['node', 'machine', 'pod', 'kubelet', 'host', 'certificates']],
  ['master-0', ['node', 'machine', 'pod']],
] as const)
  for (const reading of readings)
    test(`the member on master-2 is not replaced while the ${reading} of ${master} is unknown`, () => {
      const observation = dataCorrupt();
      etcdMaster(observation, master)[reading] = unknown('Forbidden', 'the test');
      assert.equal(outcomeOf(decideEtcd(observation)), 'refuse EvidenceIncomplete');
    });

test('certificates are not renewed without an inspection', async () => {
  const input = {
    ...decisionOn({ ...healthyObservation(), platformName: 'kubeadm' }),
    scripts: scriptHashes(),
  };
  const { because } = await createDecideActivities().decideControlPlaneCertificates(input as never);
  assert.match(because, /not inspected/);
});
