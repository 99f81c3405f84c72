import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inputFor } from '../../../activities/cluster/host/reference/revert-input.ts';
import { machineConfig, managedMaster, manifestPath, paths } from '../support/fakes/managed-master.ts';
import { fakeUnits, waitingFor } from '../support/fakes/systemd.ts';
import { changesOn, runOn } from '../support/refused-script.ts';

type Master = ReturnType<typeof managedMaster>;

const { registries, kubeletConfig, script, pullSecret } = paths;

/** Plans to revert every difference, and returns the step. */
async function plan(node: Master, programs = 'kubelet', blocker?: string) {
  const { items, compared } = await node.compare(blocker);
  const files = items.flatMap(({ path, sha256, id }) => [path, sha256, id]);
  const input = inputFor(compared, files);
  return (mode: 'run' | 'rollback') =>
    runOn(node, `revert-differences ${mode} ${programs} ${files.join(' ')}`, input);
}

function container(id: string, name: string, namespace: string, pod: string) {
  const labels = { 'io.kubernetes.pod.namespace': namespace, 'io.kubernetes.pod.name': pod };
  return { id, metadata: { name }, labels };
}

describe("restoring a node's own copies", { concurrency: 2 }, () => {
  it('restores contents and modes once, and rolls both back', async (t) => {
    const node = managedMaster(t);
    const state = () =>
      [registries, kubeletConfig, script, pullSecret].map(
        (path) => node.has(path) && [node.read(path), node.modeOf(path)],
      );
    const healthy = state();
    node.put(registries, 'content', 0o644);
    node.put(kubeletConfig, 'content and mode', 0o600);
    node.chmod(script, 0o640);
    node.remove(pullSecret);
    const broken = state();
    const step = await plan(node);
    for (const _ of [1, 2]) await step('run');
    assert.deepEqual(state(), healthy);
    assert.deepEqual(changesOn(node), ['systemctl restart kubelet']);
    for (const _ of [1, 2]) await step('rollback');
    assert.deepEqual(state(), broken);
  });

  const changes: [string, RegExp, (node: Master) => unknown][] = [
    [
      'the MachineConfig has changed',
      /MachineConfig has changed/,
      (node) => node.write(paths.currentConfig, machineConfig().replace('hunter2-old', 'other')),
    ],
    ['the MachineConfig is gone', /could not be read/, (node) => node.remove(paths.currentConfig)],
    ['a file was edited again', /config.json has changed/, (node) => node.write(pullSecret, 'again')],
  ];
  for (const [what, message, change] of changes)
    it(`changes nothing if ${what} since the plan`, async (t) => {
      const node = managedMaster(t);
      node.put(registries, 'edited', 0o600);
      node.write(pullSecret, 'edited');
      const step = await plan(node);
      change(node);
      await assert.rejects(step('run'), message);
      assert.deepEqual(
        [node.read(registries), node.modeOf(registries), changesOn(node)],
        ['edited', 0o600, []],
      );
    });

  for (const [blocker, restarts] of [
    ['ovs-configuration.service', ['systemctl restart --no-block ovs-configuration.service']],
    ['nodeip-configuration.service', []],
  ] as const)
    it(`restarts a unit that the kubelet waits for only if it uses the file: ${blocker}`, async (t) => {
      const node = managedMaster(t);
      fakeUnits(node, waitingFor(blocker));
      node.write(script, 'sleep infinity');
      const step = await plan(node, 'kubelet', blocker);
      await step('run');
      assert.deepEqual(changesOn(node), [...restarts, 'systemctl restart kubelet']);
    });

  it("restores a manifest, and replaces only that component's container", async (t) => {
    const node = managedMaster(t);
    const [name, namespace] = ['kube-scheduler', 'openshift-kube-scheduler'];
    const installed = node.read(manifestPath(name));
    node.remove(manifestPath(name));
    const containers = [
      container('own', name, namespace, `${namespace}-master-1`),
      container('hosted', name, 'clusters-one', `${name}-master-1`),
      container('other-pod', name, namespace, `${namespace}-guard-master-1`),
      container('etcd', 'etcd', 'openshift-etcd', 'etcd-master-1'),
    ];
    node.write('fake/containers.json', JSON.stringify({ containers }));
    const step = await plan(node, name);
    await step('run');
    assert.deepEqual([node.read(manifestPath(name)), node.modeOf(manifestPath(name))], [installed, 0o600]);
    assert.deepEqual(changesOn(node), [
      'crictl stop --timeout 2 own',
      'crictl rm own',
      'systemctl restart kubelet',
    ]);
  });
});
