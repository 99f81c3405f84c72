import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { type ImageOptions, packImage } from '../../../lab/base/oci.ts';
import { mustRun } from '../../../lib/process.ts';

const dirs: string[] = [];
after(() => Promise.all(dirs.map((dir) => rm(dir, { recursive: true, force: true }))));

describe('an image archive', () => {
  for (const compress of [false, true]) {
    const how = compress ? 'compressed' : 'plain';
    it(`is byte-for-byte reproducible: ${how}`, async () => {
      const [first, second] = [await scratch(), await scratch()];
      await fill(join(first, 'rootfs'), ['a', 'b'], 0o755);
      await fill(join(second, 'rootfs'), ['b', 'a'], 0o700);
      await utimes(join(second, 'rootfs', 'a'), 1, 1);
      assert.deepEqual(await pack(first, { compress }), await pack(second, { compress }));
    });
  }

  it('has a containerd image name and references its layer and configuration by digest', async () => {
    const { index, config, layer } = await packed();
    assert.equal(index.manifests[0]?.annotations['io.containerd.image.name'], 'lab.local/pause:1');
    assert.deepEqual(config.config.Entrypoint, ['/pause']);
    assert.deepEqual(config.rootfs.diff_ids, [layer.digest]);
    assert.equal(layer.mediaType, 'application/vnd.oci.image.layer.v1.tar');
  });

  it('has a separate manifest for docker', async () => {
    const { docker, manifest, layer } = await packed();
    const Config = blob(manifest.config.digest);
    assert.deepEqual(docker, [{ Config, RepoTags: ['lab.local/pause:1'], Layers: [blob(layer.digest)] }]);
  });

  it('uses the compressed digest for a compressed layer and the uncompressed digest as its diff ID', async () => {
    const { dir, config, layer } = await packed({ compress: true });
    assert.equal(layer.mediaType, 'application/vnd.oci.image.layer.v1.tar+gzip');
    const compressed = await readFile(join(dir, blob(layer.digest)));
    assert.equal(digestOf(compressed), layer.digest);
    assert.equal(digestOf(gunzipSync(compressed)), config.rootfs.diff_ids[0]);
  });

  it('makes only the listed directories world-writable and clears setuid bits', async () => {
    const { dir, layer } = await packed({ writable: ['bin'] });
    const { stdout } = await mustRun(['tar', '-tvf', join(dir, blob(layer.digest))]);
    const modes = stdout.split('\n').map((line) => line.split(/\s+/));
    const special = modes.filter(([mode = '']) => !mode.startsWith('l') && /^.{8}w|[st]/i.test(mode));
    assert.deepEqual(
      special.map((line) => [line[0], line.at(-1)]),
      [['drwxrwxrwt', './bin/']],
    );
  });
});

interface Descriptor {
  mediaType: string;
  digest: string;
}

/** Packs an image, unpacks it into `dir`, and returns its metadata. */
async function packed(options: Partial<ImageOptions> = {}) {
  const dir = await scratch();
  await fill(join(dir, 'rootfs'), ['pause'], 0o4755);
  await pack(dir, options);
  await mustRun(['tar', '-xf', join(dir, 'image.tar'), '-C', dir]);
  const read = async <T>(path: string) => JSON.parse(await readFile(join(dir, path), 'utf8')) as T;
  const index = await read<{ manifests: (Descriptor & { annotations: Record<string, string> })[] }>(
    'index.json',
  );
  const [named] = index.manifests;
  assert.ok(named);
  const manifest = await read<{ config: Descriptor; layers: Descriptor[] }>(blob(named.digest));
  const config = await read<{ config: { Entrypoint: string[] }; rootfs: { diff_ids: string[] } }>(
    blob(manifest.config.digest),
  );
  const [layer] = manifest.layers;
  assert.ok(layer);
  return { dir, index, manifest, config, layer, docker: await read<object[]>('manifest.json') };
}

async function pack(dir: string, options: Partial<ImageOptions> = {}): Promise<Buffer> {
  const out = join(dir, 'image.tar');
  const rootfs = join(dir, 'rootfs');
  const work = join(dir, 'work');
  await packImage({ name: 'lab.local/pause:1', rootfs, work, out, entrypoint: ['/pause'], ...options });
  return readFile(out);
}

async function fill(rootfs: string, names: readonly string[], mode: number): Promise<void> {
  await mkdir(join(rootfs, 'bin'), { recursive: true, mode });
  for (const name of names) {
    await writeFile(join(rootfs, name), name);
    await chmod(join(rootfs, name), mode);
  }
  await symlink('busybox', join(rootfs, 'bin', 'sh'));
}

function blob(digest: string): string {
  return `blobs/${digest.replace(':', '/')}`;
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

async function scratch(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'cpr-oci-'));
  dirs.push(dir);
  return dir;
}
