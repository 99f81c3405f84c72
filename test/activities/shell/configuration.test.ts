import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { chmodSync, statSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { fakeNode } from '../support/fakes/node.ts';

const sha = (text: string) => hash('sha256', text);
const file = '/etc/settings';
const etcdManifest = '/etc/kubernetes/manifests/etcd.yaml';
const etcdPod = (...flags: string[]) =>
  JSON.stringify({
    spec: {
      containers: [
        {
          name: 'etcd',
          command: ['etcd', '--data-dir=/data', ...flags],
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
      volumes: [{ name: 'data', hostPath: { path: '/var/lib/etcd' } }],
    },
  });

const table = (name: string) => `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.${name}]\n`;

const runtime = (name: string, driver: string) =>
  table(name) + table(`${name}.options`) + (driver && `  SystemdCgroup = ${driver}\n`);

function nodeWith(t: TestContext, content: string) {
  const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
  node.write(file, content);
  node.write('/copy', 'good');
  node.unit({ KillMode: 'process' });
  // These must never reach the programs of the machine that runs the tests.
  for (const program of ['swapoff', 'swapon', 'containerd']) {
    node.write(`bin/${program}`, `#!/bin/sh\necho "${program} $*" >>"$CPR_ROOT/fake/calls"\n`);
    chmodSync(join(node.root, 'bin', program), 0o755);
  }
  const run = (script: NodeScriptName, mode: string, ...args: string[]) =>
    node.transport.run({ node: 'master-1', script, runId: 'r1', args: ['master-1', mode, ...args] });
  const restore = (mode = 'run', ...more: string[]) =>
    run('restore-files.sh', mode, 'kubelet', file, sha(content), '/copy', sha('good'), ...more);
  return { node, run, restore };
}

describe('restoring files', { concurrency: 4 }, () => {
  it('replaces, creates and removes files once, and rolls all of them back', async (t) => {
    const { node, restore } = nodeWith(t, 'bad');
    chmodSync(join(node.root, file), 0o640);
    node.write('/etc/a copy', 'x');
    const more = [
      '/etc/a copy',
      sha('x'),
      'none',
      'missing',
      '/etc/new/file',
      'missing',
      '/copy',
      sha('good'),
    ];
    const state = () => [
      node.read(file),
      node.has('/etc/a copy'),
      node.has('/etc/new/file'),
      statSync(join(node.root, file)).mode & 0o777,
    ];
    for (const _ of [1, 2]) await restore('run', ...more);
    assert.deepEqual(state(), ['good', false, true, 0o640]);
    assert.equal(node.calls().filter((call) => call === 'systemctl restart kubelet').length, 1);
    for (const _ of [1, 2]) await restore('rollback', ...more);
    assert.deepEqual(state(), ['bad', true, false, 0o640]);
    await assert.rejects(restore(), /aborted/);
  });

  for (const [name, rejectedBy, pod, restarts] of [
    ['again if it still rejects a static pod', '*', 'kube-system/etcd-master-1', 2],
    ['once if only its predecessor rejected one', '*=invocation-0', 'kube-system/etcd-master-1', 1],
    ['once if it rejects another pod', '*', 'default/web-5d8f', 1],
  ] as const)
    it(`restarts the kubelet ${name}`, async (t) => {
      const { node, restore } = nodeWith(t, 'bad');
      const line = `"Pod admission denied" podUID="68278fb9" pod="${pod}" reason="UnexpectedAdmissionError"`;
      node.write('bin/journalctl', `#!/bin/sh\ncase $* in ${rejectedBy}) echo '${line}' ;; esac\n`);
      chmodSync(join(node.root, 'bin/journalctl'), 0o755);
      await restore();
      assert.equal(node.calls().filter((call) => call === 'systemctl restart kubelet').length, restarts);
    });

  it('changes no file if one was edited, is a link, or has a damaged copy', async (t) => {
    const { node, restore } = nodeWith(t, 'bad');
    symlinkSync('settings', join(node.root, 'etc/link'));
    await assert.rejects(restore('run', '/copy', sha('older'), 'none', 'missing'), /changed since the plan/);
    await assert.rejects(restore('run', '/etc/link', sha('bad'), 'none', 'missing'), /symbolic link/);
    await assert.rejects(restore('run', '/etc/b', 'missing', '/copy', sha('other')), /missing or damaged/);
    assert.match((await restore('rollback'))['output']!, /nothing to roll back/);
    assert.equal(node.read(file), 'bad');
  });

  it('notices a later edit, and does not overwrite it', async (t) => {
    const { node, run, restore } = nodeWith(t, 'bad');
    await restore();
    await run('check-changes.sh', 'run');
    node.write(file, 'edited');
    await assert.rejects(
      run('check-changes.sh', 'run'),
      /settings was changed again .* configuration manager/,
    );
    await assert.rejects(restore('rollback'), /was edited after/);
    assert.equal(node.read(file), 'edited');
  });

  it('never lets the kubelet start a second etcd cluster', async (t) => {
    const { node, run, restore } = nodeWith(t, 'bad');
    node.write('/etcd', etcdPod());
    const restoreEtcd = () => restore('run', etcdManifest, 'missing', '/etcd', sha(etcdPod()));
    await assert.rejects(restoreEtcd(), /new, empty etcd cluster/);
    node.write('/var/lib/etcd/member/wal/0.wal', '');
    await restoreEtcd();
    node.write(etcdManifest, etcdPod('--force-new-cluster'));
    await assert.rejects(run('start-units.sh', 'run', 'kubelet', 'start'), /force-new-cluster/);
  });
});

it('a masked unit is neither enabled nor started', async (t) => {
  const { node, run } = nodeWith(t, 'bad');
  node.unit({ LoadState: 'masked', ActiveState: 'inactive' });
  await assert.rejects(run('start-units.sh', 'run', 'kubelet', 'enable'), /kubelet.service is masked/);
  assert.deepEqual(
    node.calls().filter((call) => /^systemctl (enable|start|restart)/.test(call)),
    [],
  );
});

describe('reverting differences', { concurrency: 4 }, () => {
  it('asks for the new content once, keeps it for a retry, and rolls back', async (t) => {
    const { node } = nodeWith(t, 'bad');
    const revert = (mode: string, more = {}) =>
      node.transport.run({
        node: 'master-1',
        script: 'revert-differences.sh',
        runId: 'r1',
        args: ['master-1', mode, 'kubelet', file, sha('bad'), '0000000a', '/new', 'missing', '0000000b'],
        ...more,
      });
    const state = () => [node.read(file), node.has('/new')];
    assert.equal((await revert('run'))['needsInput'], 'yes');
    const input = `config \nwrite ${btoa('better')}\ncopy /copy ${sha('good')}\n`;
    await assert.rejects(
      revert('run', { input: input.replace(sha('good'), sha('older')) }),
      /\/copy has changed/,
    );
    assert.deepEqual(state(), ['bad', false]);
    await revert('run', { input });
    assert.equal((await revert('run'))['needsInput'], undefined);
    assert.deepEqual(state(), ['better', true]);
    assert.equal(node.calls().filter((call) => call === 'systemctl restart kubelet').length, 1);
    for (const _ of [1, 2]) await revert('rollback');
    assert.deepEqual(state(), ['bad', false]);
  });
});

it('freeing space deletes only rotated files, and nothing if the list has another one', async (t) => {
  const { node, run } = nodeWith(t, '');
  const rotated = ['/var/log/audit/audit-2026-01-01T00-00-10.000.log', '/var/log/syslog.2.gz'];
  const needed = [
    '/var/log/audit/audit.log',
    '/var/log/journal/a/system.journal',
    '/var/lib/etcd/db.2026-01-01',
  ];
  for (const path of [...rotated, ...needed]) {
    node.write(path, 'x'.repeat(2 ** 20));
    utimesSync(join(node.root, path), 1, 1);
  }
  const free = (...paths: string[]) => run('free-space.sh', 'run', 'keep', ...paths);
  const left = () => [...rotated, ...needed].filter((path) => node.has(path));
  for (const path of needed) await assert.rejects(free(...rotated, path), /in use again/);
  assert.deepEqual(left(), [...rotated, ...needed]);
  for (const _ of [1, 2]) await free(...rotated);
  assert.deepEqual(left(), needed);
});

describe('correcting a setting', { concurrency: 4 }, () => {
  it('removes a flag in each notation, and nothing else', async (t) => {
    const lines = [
      ['ARGS="--old=x --old-too=1"', 'ARGS="--old-too=1"'],
      ['ARGS=--old', 'ARGS='],
      ["ARGS='--v=2 --old a/b:1'", "ARGS='--v=2 '"],
      ['Environment="ARGS=--old --old=2 --v=2"', 'Environment="ARGS=--v=2"'],
      ['ExecStart=/bin/kubelet --old $ARGS', 'ExecStart=/bin/kubelet $ARGS'],
      ['--old=x \\', '\\'],
      ['# --old=x', '# --old=x'],
    ];
    const text = (side: number) => lines.map((pair) => `${pair[side]}\n`).join('');
    const { node, run } = nodeWith(t, text(0));
    for (const _ of [1, 2])
      await run('edit-settings.sh', 'run', 'remove-flag', '--old', 'kubelet', file, sha(text(0)));
    assert.equal(node.read(file), text(1));
  });

  it('does not guess where a quoted value ends', async (t) => {
    const { node, run } = nodeWith(t, '');
    for (const text of ['ARGS=--old="a b"', `ARGS="--old 'a b'"`]) {
      node.write(file, text);
      await assert.rejects(
        run('edit-settings.sh', 'run', 'remove-flag', '--old', 'kubelet', file, sha(text)),
        /manually/,
      );
    }
  });

  it('removes feature gates from lists and maps, and keeps the others', async (t) => {
    const text =
      '- --feature-gates=A=true,AB=true,B=false\nX="--feature-gates=A=true --v=2"\nfeatureGates:\n  B: true\n  BA: true\n';
    const { node, run } = nodeWith(t, text);
    const remove = (gates: string) =>
      run('edit-settings.sh', 'run', 'remove-gates', gates, 'kubelet', file, sha(text));
    await assert.rejects(remove('C'), /none of the planned files/);
    await remove('A,B');
    assert.equal(
      node.read(file),
      '- --feature-gates=AB=true\nX="--feature-gates= --v=2"\nfeatureGates:\n  BA: true\n',
    );
  });

  it("uses the node's resolvers only if pods can reach them", async (t) => {
    const text = 'resolvConf: /run/gone\n';
    const { node, run } = nodeWith(t, text);
    const withServer = (address: string) => {
      node.write('/etc/resolv.conf', `nameserver ${address}\n`);
      return run('edit-settings.sh', 'run', 'use-node-resolver', '/run/gone', 'kubelet', file, sha(text));
    };
    await assert.rejects(withServer('127.0.0.53'), /loopback/);
    await withServer('192.0.2.1');
    assert.equal(node.read(file), 'resolvConf: /etc/resolv.conf\n');
  });

  it('enables only the CRI plugin', async (t) => {
    const text =
      '# disabled_plugins = ["cri"]\ndisabled_plugins = [\n"io.containerd.grpc.v1.cri",\n"zfs", \'cri\']\nx = "cri"\n';
    const { node, run } = nodeWith(t, text);
    await run('configure-containerd.sh', 'run', file, sha(text), 'unchanged');
    assert.equal(
      node.read(file),
      '# disabled_plugins = ["cri"]\ndisabled_plugins = [\n\n"zfs", ]\nx = "cri"\n',
    );
  });

  it("sets the cgroup driver of the default runtime, and no other's", async (t) => {
    for (const [head, own, other, before] of [
      ['', 'runc', 'kata', ''],
      ['', 'runc', 'runc-old', 'false'],
      ['default_runtime_name = "crun"\n', 'crun', 'runc', 'false'],
    ] as const) {
      const text = (driver: string) =>
        `version = 2\n${head}${runtime(other, 'false')}${runtime(own, driver)}${runtime('last', 'false')}`;
      const { node, run } = nodeWith(t, text(before));
      await run('configure-containerd.sh', 'run', file, sha(text(before)), 'systemd');
      assert.equal(node.read(file), text('true'));
    }
  });

  it('gives each manifest its own volumes', async (t) => {
    const pod =
      'spec:\n  containers:\n  - image: a\n    volumeMounts:\n    - name: m\n  volumes:\n  - name: m\n';
    const { node, run } = nodeWith(t, pod);
    node.write('/etc/second', pod);
    for (const path of ['/a', '/b', '/c']) node.write(path, '');
    const mounts = `${file}=/a,/etc/second=/b,${file}=/c`;
    await run(
      'edit-settings.sh',
      'run',
      'mount-file',
      mounts,
      'kubelet',
      file,
      sha(pod),
      '/etc/second',
      sha(pod),
    );
    assert.deepEqual(
      [file, '/etc/second'].map((path) => node.read(path).match(/(?<=mountPath: ).*/g)),
      [['/c', '/a'], ['/b']],
    );
  });

  it('turns off the planned swap only if its pages fit into memory', async (t) => {
    const fstab = '/dev/a /swap ext4 defaults\n/swap.img\tnone swap sw\n';
    const { node, run } = nodeWith(t, fstab);
    const withAvailable = (kilobytes: number) => {
      node.write('proc/meminfo', `MemAvailable: ${kilobytes} kB\nSwapTotal: 900 kB\nSwapFree: 400 kB\n`);
      return run('disable-swap.sh', 'run', file, sha(fstab), '/swap.img');
    };
    node.write('proc/swaps', 'Filename\tType\n/swap.img\tfile\n/other\tfile\n');
    await assert.rejects(withAvailable(500), /do not fit/);
    await withAvailable(5000);
    assert.match(node.read(file), /^\/dev\/a .*\n# .*\/swap\.img.*\n$/);
    assert.deepEqual(
      node.calls().filter((call) => call.startsWith('swap')),
      ['swapoff /swap.img'],
    );
  });
});
