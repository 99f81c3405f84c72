import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { digestOf } from '../../lib/install/cache.ts';
import { mustRun } from '../../lib/process.ts';

export interface ImageOptions {
  /** For example "lab.local/pause:1". The image is never pulled. */
  name: string;
  /** Directory that becomes the image's only layer. */
  rootfs: string;
  /** Directory for intermediate files, on the same file system as `out`; removed afterwards. */
  work: string;
  out: string;
  entrypoint?: readonly string[];
  cmd?: readonly string[];
  /** User that the image runs as, such as "65532:0". Default: root. */
  user?: string;
  /** Variables in addition to PATH, such as "HOME=/tmp". */
  env?: readonly string[];
  workingDir?: string;
  labels?: Readonly<Record<string, string>>;
  /** World-writable directories in `rootfs`, like /tmp. Everything else is writable only by root. */
  writable?: readonly string[];
  /** For images that are copied to other machines. In the lab, decompressing takes longer than reading. */
  compress?: boolean;
  signal?: AbortSignal | undefined;
}

interface Descriptor {
  mediaType: string;
  digest: string;
  size: number;
}

const EPOCH = '1970-01-01T00:00:00Z';
const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** A stored layer and the digest of its uncompressed tar, which the image configuration refers to. */
interface Layer {
  stored: Descriptor;
  diffId: string;
}

/**
 * Packs a directory as an OCI image archive for `ctr image import` and `podman load`, with a `manifest.json` for
 * `docker load`. The output is reproducible. Resolves to the image digest, "sha256:…".
 */
export async function packImage(image: ImageOptions): Promise<string> {
  const blobs = join(image.work, 'blobs', 'sha256');
  await mkdir(blobs, { recursive: true });
  const layer = await addLayer(blobs, image);
  const config = await addJson(
    blobs,
    'application/vnd.oci.image.config.v1+json',
    configOf(image, layer.diffId),
  );
  const manifest = await addJson(blobs, 'application/vnd.oci.image.manifest.v1+json', {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config,
    layers: [layer.stored],
  });
  await writeFile(join(image.work, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }));
  await writeFile(join(image.work, 'index.json'), JSON.stringify(indexOf(image.name, manifest)));
  await writeFile(
    join(image.work, 'manifest.json'),
    JSON.stringify(dockerManifest(image.name, config, layer.stored)),
  );
  await tar(image.work, image.out, ['oci-layout', 'index.json', 'manifest.json', 'blobs'], image.signal);
  await rm(image.work, { recursive: true });
  return manifest.digest;
}

/** The architecture's name in image configurations. */
function ociArchitecture(): string {
  return process.arch === 'x64' ? 'amd64' : process.arch;
}

function configOf(image: ImageOptions, diffId: string): object {
  const { entrypoint, cmd, user, env = [], workingDir, labels } = image;
  return {
    architecture: ociArchitecture(),
    os: 'linux',
    created: EPOCH,
    config: {
      User: user,
      Env: [PATH, ...env],
      Entrypoint: entrypoint,
      Cmd: cmd,
      WorkingDir: workingDir,
      Labels: labels,
    },
    rootfs: { type: 'layers', diff_ids: [diffId] },
  };
}

/** containerd reads the image's full name from its own annotation, other tools from OCI's. */
function indexOf(name: string, manifest: Descriptor): object {
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': name };
  const platform = { architecture: ociArchitecture(), os: 'linux' };
  return {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.index.v1+json',
    manifests: [{ ...manifest, platform, annotations }],
  };
}

function dockerManifest(name: string, config: Descriptor, layer: Descriptor): object {
  return [{ Config: blobPath(config), RepoTags: [name], Layers: [blobPath(layer)] }];
}

function blobPath({ digest }: Descriptor): string {
  return `blobs/${digest.replace(':', '/')}`;
}

async function addLayer(blobs: string, image: ImageOptions): Promise<Layer> {
  const file = join(blobs, 'layer');
  await tarRoot(image, file);
  const diffId = await digestOf(file);
  const mediaType = 'application/vnd.oci.image.layer.v1.tar';
  if (!image.compress) return { diffId, stored: await store(blobs, file, mediaType, diffId) };
  const compressed = `${file}.gz`;
  await pipeline(createReadStream(file), createGzip(), createWriteStream(compressed), {
    signal: image.signal,
  });
  await rm(file);
  const digest = await digestOf(compressed);
  return { diffId, stored: await store(blobs, compressed, `${mediaType}+gzip`, digest) };
}

async function store(blobs: string, file: string, mediaType: string, digest: string): Promise<Descriptor> {
  const { size } = await stat(file);
  await rename(file, join(blobs, digest.replace('sha256:', '')));
  return { mediaType, digest, size };
}

async function addJson(blobs: string, mediaType: string, value: object): Promise<Descriptor> {
  const text = JSON.stringify(value);
  const digest = createHash('sha256').update(text).digest('hex');
  await writeFile(join(blobs, digest), text);
  return { mediaType, digest: `sha256:${digest}`, size: Buffer.byteLength(text) };
}

async function tarRoot({ rootfs, writable = [], signal }: ImageOptions, out: string): Promise<void> {
  const writablePaths = writable.map((dir) => `./${dir}`);
  await tar(rootfs, out, [...writablePaths.map((dir) => `--exclude=${dir}`), '.'], signal);
  if (writablePaths.length > 0)
    await tar(rootfs, out, ['--no-recursion', ...writablePaths], signal, APPEND_WRITABLE);
}

const CREATE = ['--create', '--mode=u=rwX,go=rX'];
const APPEND_WRITABLE = ['--append', '--mode=1777'];

/** Excludes timestamps, owners, umask and directory order so that the archive is reproducible. */
async function tar(
  dir: string,
  out: string,
  members: readonly string[],
  signal?: AbortSignal,
  how = CREATE,
): Promise<void> {
  const fixed = ['--format=ustar', '--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner'];
  await mustRun(['tar', ...how, ...fixed, '--hard-dereference', '-f', out, '-C', dir, ...members], {
    signal,
  });
}
