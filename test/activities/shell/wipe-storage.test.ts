import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';
import { fakeUnits } from '../support/fakes/systemd.ts';
import { changesOn, fakeCommand, runOn } from '../support/refused-script.ts';

const storage = 'var/lib/containers/storage';
const etcdImage = `quay.io/release/art@sha256:${'a'.repeat(64)}`;
const unitImage = `mirror.test:5000/release/art@sha256:${'b'.repeat(64)}`;
const [pauseImage, otherImage] = ['quay.io/release/pause:3.10', 'registry.test/site/agent:1'];
const deleted = [
  ...['overlay/1/diff/file', 'overlay-layers/layers.json', 'overlay-containers/containers.json'].map(
    (path) => `${storage}/${path}`,
  ),
  'run/containers/storage/overlay-layers/mountpoints.json',
];
const kept = [`${storage}/volumes/site/_data/file`, 'var/lib/etcd/member/wal/0.wal'];

/** The fake skopeo fails for the images in fake/no-inspect and fake/no-copy, and logs as the real one does. */
function crioNode(t: TestContext): FakeNode {
  const node = fakeNode(t);
  fakeUnits(node);
  node.unit({ Environment: '--container-runtime-endpoint /var/run/crio/crio.sock' });
  for (const path of [...deleted, ...kept]) node.write(path, '[]');
  node.write(
    `${storage}/overlay-images/images.json`,
    JSON.stringify([{ names: [etcdImage, otherImage] }, {}]),
  );
  node.write(
    'etc/kubernetes/manifests/etcd-pod.yaml',
    JSON.stringify({ containers: [{ image: etcdImage }] }),
  );
  node.write('etc/systemd/system/nodeip.service', `ExecStart=/usr/bin/podman run ${unitImage} node-ip\n`);
  node.write(
    'etc/crio/crio.conf.d/00-default',
    `# pause_image = "old.test/pause:1"\npause_image = "${pauseImage}"\n`,
  );
  node.write('etc/mco/proxy.env', '# The proxy\nHTTPS_PROXY=http://proxy.test\n');
  const mounts = ['', `/${storage}/overlay`, `/${storage}/overlay/1/merged`, `/${storage}/volumes/site`];
  node.write('proc/self/mountinfo', mounts.map((path) => `1 1 8:4 / ${node.root}${path} rw\n`).join(''));
  const containers = ['RUNNING', 'EXITED'].map((state) => ({ id: state, state: `CONTAINER_${state}` }));
  node.write('fake/containers.json', JSON.stringify({ containers }));
  fakeCommand(node, 'podman', 'cat "$CPR_ROOT/fake/podman" 2>/dev/null');
  fakeCommand(node, 'umount', 'echo "umount ${2#"$CPR_ROOT/"}" >>"$CPR_ROOT/fake/calls"');
  fakeCommand(
    node,
    'skopeo',
    `image=\${5#docker://}
    echo "$1 $image \${4#"$CPR_ROOT"} $HTTPS_PROXY" >>"$CPR_ROOT/fake/pulls"
    [ "$1" != copy ] || mkdir -p "\${6#dir:}"
    grep -qsxF "$image" "$CPR_ROOT/fake/no-$1" || exit 0
    echo 'time="2026-01-01T00:00:00Z" level=fatal msg="reading manifest: manifest unknown"' >&2
    exit 1`,
  );
  return node;
}

const left = (node: FakeNode) => [...deleted, ...kept].filter((path) => node.has(path));
const wipe = (node: FakeNode, input = '') => runOn(node, 'wipe-storage run', input);
const lose = (what: string, image: string) => (node: FakeNode) => node.write(`fake/no-${what}`, image);

describe('checking the images', { concurrency: 2 }, () => {
  it("inspects every image, and downloads the essential ones, with CRI-O's credentials and proxy", async (t) => {
    const node = crioNode(t);
    await runOn(node, 'check-images run');
    const essential = [etcdImage, unitImage, pauseImage];
    const expected = [
      ...essential.map((image) => `copy ${image}`),
      ...[...essential, otherImage].map((image) => `inspect ${image}`),
    ].map((pull) => `${pull} /var/lib/kubelet/config.json http://proxy.test`);
    assert.deepEqual(node.read('fake/pulls').trim().split('\n').toSorted(), expected.toSorted());
    assert.equal(node.has('var/tmp/cpr-image-r1'), false);
  });

  it('reports an unavailable image beyond the first batch, and downloads nothing for a diagnosis', async (t) => {
    const node = crioNode(t);
    const names = Array.from({ length: 16 }, (_, index) => `a.test/image:${index}`);
    node.write(`${storage}/overlay-images/images.json`, JSON.stringify([{ names: [...names, otherImage] }]));
    lose('inspect', otherImage)(node);
    const { unavailable = '' } = await runOn(node, 'check-images inspect');
    assert.equal(unavailable, `${otherImage} "reading manifest: manifest unknown"`);
    assert.doesNotMatch(node.read('fake/pulls'), /^copy/m);
  });

  it("still checks the essential images if the storage's index is damaged", async (t) => {
    const node = crioNode(t);
    node.write(`${storage}/overlay-images/images.json`, '\0\0\0');
    lose('inspect', pauseImage)(node);
    await assert.rejects(runOn(node, 'check-images run'), /pause:3.10/);
  });
});

describe('wiping the storage', { concurrency: 2 }, () => {
  const refusals: [script: string, RegExp, (node: FakeNode) => unknown][] = [
    ['check-images', /agent:1 .*manifest unknown/, lose('inspect', otherImage)],
    ['check-images', /sha256:b{64} .*manifest unknown/, lose('copy', unitImage)],
    [
      'check-images',
      /names an image/,
      (node) => ['kubernetes/manifests', 'systemd', 'crio'].map((path) => node.remove(`etc/${path}`)),
    ],
    ['wipe-storage', /agent:1 .*manifest unknown/, lose('inspect', otherImage)],
    ['wipe-storage', /cannot be pulled/, (node) => fakeCommand(node, 'skopeo', 'exit 124')],
    ['wipe-storage', /podman/, (node) => node.write('fake/podman', '0a1b2c\n')],
    ['wipe-storage', /does not keep its images/, (node) => node.remove(`${storage}/overlay`)],
    [
      'wipe-storage',
      /does not use CRI-O/,
      (node) => node.unit({ Environment: '--container-runtime-endpoint /run/containerd.sock' }),
    ],
    ['wipe-storage', /aborted/, (node) => node.write('var/lib/cpr-runbooks/r1/aborted', '')],
  ];
  for (const [script, message, change] of refusals)
    it(`${script}.sh refuses with ${message}, and stops and deletes nothing`, async (t) => {
      const node = crioNode(t);
      change(node);
      const before = left(node);
      await assert.rejects(runOn(node, `${script} run`), { type: 'PreconditionFailed', message });
      assert.deepEqual([left(node), changesOn(node), node.has('var/tmp/cpr-image-r1')], [before, [], false]);
    });

  it('waits for permission, keeps volumes, and deletes only once', async (t) => {
    const node = crioNode(t);
    assert.equal((await wipe(node))['needsInput'], 'yes');
    assert.deepEqual([left(node), changesOn(node)], [[...deleted, ...kept], []]);
    await wipe(node, 'permitted');
    assert.deepEqual([left(node), node.has(`${storage}/overlay-images`)], [kept, false]);
    node.write(deleted[0]!, 'pulled again');
    assert.equal((await wipe(node))['needsInput'], undefined);
    assert.ok(node.has(deleted[0]!));
    assert.deepEqual(changesOn(node), [
      'systemctl stop kubelet',
      'crictl stop --timeout 20 RUNNING',
      'systemctl stop crio',
      `umount ${storage}/overlay/1/merged`,
      `umount ${storage}/overlay`,
      'systemctl restart crio',
      'systemctl restart kubelet',
    ]);
  });

  it('deletes nothing while a container survives, starts the kubelet, and needs permission again', async (t) => {
    const node = crioNode(t);
    node.write('proc/77/comm', 'conmon\n');
    await assert.rejects(wipe(node, 'permitted'), /still running/);
    assert.deepEqual(left(node), [...deleted, ...kept]);
    assert.equal(changesOn(node).at(-1), 'systemctl start --no-block kubelet');
    assert.equal((await wipe(node))['needsInput'], 'yes');
  });

  it('finishes an interrupted wipe without the registry, although CRI-O does not respond', async (t) => {
    const node = crioNode(t);
    fakeCommand(node, 'rm', '[[ $* != *overlay-images* ]] || exit 1; exec /bin/rm "$@"');
    await assert.rejects(wipe(node, 'permitted'), /rm -rf/);
    node.remove('bin/rm');
    lose('inspect', etcdImage)(node);
    node.write('fake/runtime', 'no-socket');
    await wipe(node);
    assert.deepEqual([left(node), changesOn(node).at(-1)], [kept, 'systemctl restart kubelet']);
  });
});
