import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';
import { observeControlPlane } from '../../../../activities/cluster/control-plane/observe-control-plane.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyMasters, openshift } from '../../support/fakes/openshift.ts';

test('a diagnosis does not report an earlier failure of the API endpoint', async (t) => {
  let isDown = true;
  const endpoint = await fakeApi(
    t,
    openshift(() => (isDown ? 'cut' : undefined)),
  );
  const master = await fakeApi(
    t,
    openshift(({ path }) => (path === '/readyz' ? { body: 'ok' } : undefined)),
  );
  const { port } = new URL(master.server);
  const transport = { ...healthyMasters().transport, dial: () => connect(Number(port), '127.0.0.1') };
  const cluster = clusterWith('master-0', endpoint.kubeconfig);
  const fallbackMaster = async () => {
    const { api } = await observeControlPlane(cluster, transport, t.signal, { briefIfWell: true });
    assert.ok(api.known);
    return api.value.through?.master;
  };
  assert.equal(await fallbackMaster(), 'master-0');
  isDown = false;
  assert.equal(await fallbackMaster(), undefined);
});
