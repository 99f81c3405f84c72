import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { addFlag, compareWith, healthyFiles } from './recorded-master.ts';

const api = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const etcd = '/etc/kubernetes/manifests/etcd.yaml';

const withPod = async (text: string | undefined, words: string[], olderImage?: string) => {
  const command = [...parse(healthyFiles.get(api)!).spec.containers[0].command, ...words];
  const { image } = parse(healthyFiles.get(api)!).spec.containers[0];
  const pod = [
    'object /registry/pods/kube-system/kube-apiserver-master-0 0',
    'volume keys\nhostPath /etc/keys\ncontainer kube-apiserver',
    `image ${olderImage ?? image}`,
    ...command.map((word) => `word ${word}`),
    'mount keys\nmountPath /etc/keys\ncondition ContainersReady\nstatus True\n',
  ].join('\n');
  return compareWith({ [api]: text }, (objects) => objects + pod);
};

describe('the last working pod', () => {
  const encryption = '--encryption-provider-config=/etc/keys/a.yaml';

  it('has the encryption that an upgrade dropped, but its image and retired flags stay in the past', async () => {
    const { items, reverted } = await withPod(
      healthyFiles.get(api),
      [encryption, '--retired=1'],
      'api:v1.0.0',
    );
    const lost = items.filter(({ path }) => path === api);
    const { containers, volumes } = parse(reverted(...lost)).spec;
    const [upgraded] = parse(healthyFiles.get(api)!).spec.containers;
    assert.deepEqual(containers[0].command, [...upgraded.command, encryption]);
    assert.equal(containers[0].image, upgraded.image);
    assert.equal(volumes.at(-1).hostPath.path, '/etc/keys');
    assert.deepEqual(lost[0]!.symptoms, ['tried to read encrypted data']);
  });

  it('tells a deliberate flag from a new one', async () => {
    const text = healthyFiles
      .get(api)!
      .replace(...addFlag('--profiling=false'))
      .replace(...addFlag('--v=x'));
    const { items } = await withPod(text, ['--profiling=false']);
    const historyOf = (flag: string) => items.find(({ setting }) => setting === flag)?.history;
    assert.deepEqual(['--profiling', '--v'].map(historyOf), ['deliberate', 'new']);
  });

  it('has the same settings as a manifest that uses flow style and comments', async () => {
    const text = healthyFiles
      .get(api)!
      .replace(...addFlag(`${encryption}  # ticket 12`))
      .replace('--allow-privileged=true', '$& # for the network plugin')
      .replace('    volumeMounts:\n', '$&    - {name: keys, mountPath: /etc/keys}\n')
      .replace('  volumes:\n', '$&  - { name: "keys", hostPath: { path: /etc/keys } }\n');
    const { items } = await withPod(text, [encryption]);
    assert.deepEqual(
      items
        .filter(({ path }) => path === api)
        .map(({ setting, change, history }) => [setting, change, history]),
      [
        ['--encryption-provider-config', 'added', 'deliberate'],
        ['spec.containers.volumeMounts.name', 'added', 'deliberate'],
        ['spec.volumes.name', 'added', 'deliberate'],
      ],
    );
  });

  it('needs a choice to replace an encryption configuration that exists, however similar its name is', async () => {
    const flag = '--encryption-provider-config';
    const consequenceWith = async (name: string) => {
      const text = healthyFiles.get(api)!.replace(...addFlag(`${flag}=/etc/kubernetes/pki/${name}`));
      const { items } = await withPod(text, [`${flag}=/etc/kubernetes/pki/ca.key`]);
      return items.find(({ setting }) => setting === flag)!.consequence;
    };
    assert.match((await consequenceWith('sa.key')) ?? '', /encrypted/);
    assert.equal(await consequenceWith('xa.key'), undefined);
  });

  it('does not pass on the flag that forces a new etcd cluster', async () => {
    const { command, image } = parse(healthyFiles.get(etcd)!).spec.containers[0];
    const pod = [
      `object /registry/pods/kube-system/etcd-master-0 0\ncontainer etcd\nimage ${image}`,
      ...[...command, '--force-new-cluster', '--log-level=warn'].map((word) => `word ${word}`),
      'condition ContainersReady\nstatus True\n',
    ].join('\n');
    for (const text of [healthyFiles.get(etcd), undefined]) {
      const { items, reverted } = await compareWith({ [etcd]: text }, (objects) => objects + pod);
      const written = reverted(...items.filter(({ path }) => path === etcd));
      assert.match(written, /--log-level=warn/);
      assert.doesNotMatch(written, /force-new-cluster/);
    }
  });

  it('gives a lost manifest the encryption that was added by hand', async () => {
    const { items, reverted } = await withPod(undefined, [encryption]);
    const text = reverted(items.find(({ path }) => path === api)!);
    assert.match(
      text,
      /--encryption-provider-config=\/etc\/keys\/a\.yaml\n.*mountPath: \/etc\/keys\n.* path: \/etc\/keys\n/s,
    );
  });
});
