import assert from 'node:assert/strict';
import { it } from 'node:test';
import {
  observeControlPlane,
  type ObserveOptions,
} from '../../../../activities/cluster/control-plane/observe-control-plane.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { openshift } from '../../support/fakes/openshift.ts';
import { recordDirectory, recordedMaster } from '../../support/fakes/recorded-master.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

it('records only if the check and the inventory both allow it, without another round trip', async (t) => {
  const [node, api] = await Promise.all([
    recordedMaster(t, 'openshift'),
    fakeApi(
      t,
      openshift(() => undefined),
    ),
  ]);
  node.restart();
  const observe = async (recordConfiguration: boolean, options: ObserveOptions) => {
    let calls = 0;
    const transport = stubTransport(async (call) => {
      // The fake master has a fault, which has its files compared whether or not they are recorded.
      if (call.script !== 'read-managed-files.sh') calls++;
      return call.script === 'observe-host.sh' ? node.transport.run(call) : healthyOutput();
    });
    const cluster = { ...clusterWith('master-1', api.kubeconfig), recordConfiguration };
    await observeControlPlane(cluster, transport, t.signal, { briefIfWell: true, ...options });
    return [calls, node.has(recordDirectory)];
  };
  assert.deepEqual(await observe(true, {}), [2, false]);
  assert.deepEqual(await observe(false, { mayRecord: true }), [2, false]);
  assert.deepEqual(await observe(true, { mayRecord: true }), [2, true]);
});
