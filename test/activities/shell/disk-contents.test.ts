import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';
import { withLibrariesOf } from '../support/library.ts';
import { changesOn, fakeCommand, runOn } from '../support/refused-script.ts';

const storage = '/var/lib/containers/storage';
const [dangling, named, used, pinned] = ['a', 'b', 'c', 'd'].map((digit) => digit.repeat(64));

function nodeWithImages(t: TestContext, containers = 1): FakeNode {
  const node = fakeNode(t);
  const ids = [dangling, named, used, pinned];
  // crictl prints 64-bit numbers as strings.
  const images = ids.map((id) => ({ id, size: '5000', pinned: id === pinned }));
  node.write('fake/images.json', JSON.stringify({ images }));
  const stored = ids.map((id) => ({ id, names: id === named ? ['quay.io/a@sha256:0a'] : undefined }));
  node.write(`${storage}/overlay-images/images.json`, JSON.stringify(stored));
  const list = Array.from({ length: containers }, () => ({ image: used, metadata: 'x'.repeat(1000) }));
  node.write(`${storage}/overlay-containers/volatile-containers.json`, JSON.stringify(list));
  fakeCommand(
    node,
    'crictl',
    'if [ "$3" = images ]; then cat "$CPR_ROOT/fake/images.json"; else echo "${*:3}" >>"$CPR_ROOT/fake/calls"; fi',
  );
  return node;
}

describe('dangling images', { concurrency: 2 }, () => {
  for (const containers of [1, 300])
    it(`have no name, container or pin, on a node with ${containers} containers`, async (t) => {
      const shell = 'disks::removable_files "$ROOT/var/lib"';
      const listed = await withLibrariesOf(nodeWithImages(t, containers), 'observe-host.sh', shell);
      assert.equal(listed, `5000 sha256:${dangling}\n`);
    });

  it('are the only images that are deleted, whatever was planned', async (t) => {
    const node = nodeWithImages(t);
    const free = () =>
      runOn(
        node,
        `free-space run keep ${[named, dangling, used, pinned].map((id) => `sha256:${id}`).join(' ')}`,
      );
    await free();
    node.write(`${storage}/overlay-images/images.json`, 'damaged');
    await free();
    assert.deepEqual(changesOn(node), [`rmi ${dangling}`]);
  });
});

describe('the largest files', { concurrency: 2 }, () => {
  // CRI-O mounts its overlay directory onto itself.
  for (const mount of ['/var', `${storage}/overlay`])
    it(`include no image layer or ostree object, if ${mount} is a bind mount`, async (t) => {
      const node = fakeNode(t);
      // The search must not leave the temporary root.
      fakeCommand(node, 'stat', 'echo "$CPR_ROOT"');
      node.write(
        'proc/self/mountinfo',
        ['', mount].map((path) => `1 1 8:4 / ${node.root}${path} rw\n`).join(''),
      );
      for (const directory of [
        `${storage}/overlay/1/diff`,
        '/var/lib/containerd/io.containerd.content.v1.content',
        '/sysroot/ostree/repo/objects',
        '/var/lib/etcd/member/snap',
        '/var/tmp',
      ])
        node.write(`${directory}/large`, 'x'.repeat(300_000));
      const shell = 'timeout() { "${@:2}"; }; disks::large_files "$ROOT/var"';
      assert.equal(
        await withLibrariesOf(node, 'observe-host.sh', shell),
        `300000 1 ${node.root}/var/tmp/large\n`,
      );
    });
});
