import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { restartControlPlane } from '../../../activities/control-plane-certificates/restart.ts';
import { components } from '../../../domain/cluster/host/programs.ts';
import type { RenewalParameters } from '../../../domain/runbooks/control-plane-certificates/parameters.ts';
import { type KubeadmMaster, kubeadmMaster, node, runDirectory } from './kubeadm-master.ts';

function renewed(t: TestContext, outdated: readonly string[] = components): KubeadmMaster {
  const on = kubeadmMaster(t);
  on.write(`${runDirectory}/installed`, outdated.map((name) => `old-${name}\n`).join(''));
  return on;
}

function restart({ access }: KubeadmMaster, mode: RenewalParameters['mode'] = 'rolling') {
  const params = { runId: 'r1', scripts: {}, masters: [], mode, ownTokenExpired: false };
  return restartControlPlane(access, { cluster: 'fake', pins: params, node, timeoutMs: 0 });
}

const stopped = (on: KubeadmMaster) => on.calls().flatMap((call) => /^stop old-(.*)/.exec(call)?.[1] ?? []);

describe('restartControlPlane', { concurrency: 4 }, () => {
  it('stops the API server before etcd, and each container only once', async (t) => {
    const on = renewed(t);
    assert.equal((await restart(on)).changed, true);
    assert.equal((await restart(on)).changed, false);
    assert.deepEqual(stopped(on), ['kube-apiserver', 'etcd', 'kube-controller-manager', 'kube-scheduler']);
  });

  it('leaves the containers alone that started after the renewal', async (t) => {
    const on = renewed(t, ['kube-scheduler']);
    await restart(on);
    assert.deepEqual(stopped(on), ['kube-scheduler']);
  });

  it("finds the kubelet's health port in its configuration", async (t) => {
    const on = renewed(t);
    on.write('var/lib/kubelet/config.yaml', 'healthzPort: 11248\n');
    await assert.rejects(restart(on), { message: /11248\/healthz does not respond/ });
    on.write('fake/http-11248', 'ok');
    assert.equal((await restart(on)).changed, true);
  });

  it('stops nothing while another master cannot be checked, unless the renewal is urgent', async (t) => {
    const on = renewed(t);
    on.access.cluster.masters['master-2'] = { address: '10.0.0.13' };
    await assert.rejects(restart(on), { type: 'NotYetHealthy', message: /waiting for master-2/ });
    assert.deepEqual(stopped(on), []);
    await restart(on, 'urgent');
    assert.equal(stopped(on).length, 4);
  });

  for (const [what, file, message] of [
    ['the kubelet is down', 'fake/http-10248', /the kubelet is not healthy/],
    ["etcd's manifest is gone", 'etc/kubernetes/manifests/etcd.yaml', /etcd.yaml does not exist/],
    ['etcd would start empty', 'var/lib/etcd/member', /new, empty etcd cluster/],
    ['nothing was renewed', `${runDirectory}/installed`, /has not renewed/],
  ] as const)
    it(`stops nothing if ${what}`, async (t) => {
      const on = renewed(t);
      rmSync(join(on.root, file), { recursive: true });
      await assert.rejects(restart(on, 'urgent'), { message });
      assert.deepEqual(stopped(on), []);
    });
});
