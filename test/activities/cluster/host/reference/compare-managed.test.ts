import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { machineConfig, managedMaster, manifestPath, paths } from '../../../support/fakes/managed-master.ts';

const { registries, kubeletConfig, script, pullSecret, proxy, kubeletUnit, ovsUnit, dropIn } = paths;
const ovs = 'ovs-configuration.service';

const started = (from: string, to: string) =>
  `machine-config-daemon[7]: "Starting update from rendered-master-${from} to rendered-master-${to}: &{files:true}"\n`;

describe('comparing a master with its MachineConfig', { concurrency: 2 }, () => {
  it('decodes every kind of data URL, and ignores the files that the daemon does not validate', async (t) => {
    const { compared } = await managedMaster(t).compare();
    const files = [registries, kubeletConfig, dropIn, kubeletUnit, pullSecret];
    assert.deepEqual(compared.differences, {
      items: [],
      machineConfig: { name: 'rendered-master-a', files },
    });
  });

  it('reports each changed, missing or empty file, unit and drop-in with the program that reads it', async (t) => {
    const node = managedMaster(t);
    node.put(kubeletConfig, 'kind: KubeletConfiguration\nmaxPods: 25O\n');
    node.put(registries, '\n');
    node.remove(dropIn);
    node.chmod(script, 0o644);
    node.chmod(kubeletUnit, 0o664);
    const { items, byPath } = await node.compare();
    assert.deepEqual(
      Object.fromEntries(items.map(({ path, readBy, change, defect }) => [path, [readBy, change, defect]])),
      {
        [kubeletConfig]: [['kubelet'], 'changed', undefined],
        [registries]: [['runtime'], 'changed', 'is empty'],
        [dropIn]: [['runtime'], 'changed', 'is missing'],
        [script]: [[], 'tuned', 'is not executable'],
        [kubeletUnit]: [['kubelet'], 'tuned', undefined],
      },
    );
    const { found, expected } = byPath[kubeletConfig]!;
    assert.deepEqual([found, expected], [['maxPods: 25O'], ['maxPods: 250']]);
    assert.ok(items.every(({ reference, correction }) => reference === 'machine config' && correction));
  });

  it('keeps secret files on the node, and secret values out of the result', async (t) => {
    const node = managedMaster(t);
    node.put(pullSecret, 'hunter2-new', 0o644);
    node.put(registries, '{"auths":{"quay.io":{"auth":"hunter2-pasted"}}}');
    node.put(proxy, 'HTTP_PROXY=http://site:hunter2@other.test\n');
    node.put('/etc/systemd/system/crio.service.d/99-site.conf', '[Service]\nEnvironment="KEY=hunter2"\n');
    const { items, sent } = await node.compare();
    assert.equal(items.length, 4);
    assert.doesNotMatch(sent, /hunter2-(old|new|pasted)/);
    assert.doesNotMatch(JSON.stringify(items), /hunter2/);
  });

  it('does not restore a unit that is masked', async (t) => {
    const node = managedMaster(t);
    node.remove(ovsUnit);
    symlinkSync('/dev/null', join(node.root, ovsUnit));
    const { items } = await node.compare();
    assert.deepEqual(
      items.map(({ path, correction }) => [path, correction]),
      [[ovsUnit, undefined]],
    );
  });

  it('reports added drop-ins, but not empty or generated ones', async (t) => {
    const node = managedMaster(t);
    const [kubelet, crio] = ['/etc/systemd/system/kubelet.service.d', '/etc/crio/crio.conf.d/99-site'];
    for (const name of ['20-nodenet', '20-generated', '99-site'])
      node.put(`${kubelet}/${name}.conf`, '[Unit]\n');
    node.put(`${kubelet}/10-mco-default-env.conf`, '');
    node.put(crio, '[crio]\n');
    const { items, compared } = await node.compare();
    assert.deepEqual(
      items.map(({ id, path, change, readBy }) => [
        path,
        change,
        readBy,
        compared.comparisons.get(id)?.instruction,
      ]),
      [
        [`${kubelet}/99-site.conf`, 'added', ['kubelet'], 'remove'],
        [crio, 'added', ['runtime'], 'remove'],
      ],
    );
  });

  it("does not report a drop-in of the operating system's image as added", async (t) => {
    const node = managedMaster(t);
    // ostree keeps the image's version of /etc in /usr/etc.
    for (const root of ['', '/usr']) node.put(`${root}${registries}.d/000-shortnames.conf`, '[aliases]\n');
    assert.deepEqual((await node.compare()).items, []);
  });

  it('links only the files of a blocking unit to that unit', async (t) => {
    const node = managedMaster(t);
    for (const path of [script, ovsUnit, registries]) node.write(path, 'exit 1\n');
    const { items } = await node.compare(ovs);
    const linked = items.filter(({ symptoms }) => symptoms?.includes(ovs));
    assert.deepEqual(linked.map(({ path }) => path).toSorted(), [ovsUnit, script]);
  });

  for (const path of [kubeletUnit, `${kubeletUnit}.d/99-site.conf`])
    it(`links a requirement that was added to ${path} to the blocking unit`, async (t) => {
      const node = managedMaster(t);
      node.put(path, '[Unit]\nRequires=crio.service\nRequires=site-storage.service\n');
      const { byPath } = await node.compare('site-storage.service');
      assert.ok(byPath[path]?.symptoms?.includes('site-storage.service'));
    });

  it('reports an update that the daemon has begun, unless it has finished', async (t) => {
    const node = managedMaster(t);
    const targets = [];
    for (const journal of [started('0', 'a'), started('0', 'a') + started('a', 'b')]) {
      node.write('fake/journal', journal);
      targets.push((await node.compare()).machineConfig?.updatingTo);
    }
    assert.deepEqual(targets, [undefined, 'rendered-master-b']);
  });

  for (const [what, text] of Object.entries({
    missing: undefined,
    empty: '',
    truncated: machineConfig().slice(0, 900),
    'of Ignition 2': machineConfig('2.2.0'),
    'not decodable': machineConfig().replace('data:;base64,H4sI', 'data:;base64,AAAA'),
  }))
    it(`compares only the manifests if the current configuration is ${what}`, async (t) => {
      const node = managedMaster(t);
      if (text === undefined) node.remove(paths.currentConfig);
      else node.write(paths.currentConfig, text);
      node.write(registries, 'edited');
      node.remove(manifestPath('kube-apiserver'));
      const result = await node.compare();
      assert.deepEqual(Object.keys(result.byPath), [manifestPath('kube-apiserver')]);
      assert.equal(result.machineConfig, undefined);
      assert.ok(result.incomplete?.includes(paths.currentConfig));
      assert.doesNotMatch(result.sent, /hunter2-old/);
    });
});
