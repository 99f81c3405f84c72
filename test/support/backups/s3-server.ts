import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CreateBucketCommand, DeleteObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { Bucket } from '../../../activities/connections/storage/object-store.ts';
import { canUseConda } from '../../../lab/binaries/conda.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { terminalProgress } from '../../../lib/progress.ts';
import { freePorts, loopback } from '../../../worker/local-server/ports.ts';
import { ensureSeaweedFs } from './seaweedfs.ts';

/** The `skip` option for tests that need the server. */
export const withoutS3 = !canUseConda() && 'the S3 server, SeaweedFS, is installed with micromamba on x86-64';

export interface S3Server extends AsyncDisposable {
  /** Settings for a prefix in the server's only bucket. */
  bucket(prefix?: string): Required<Bucket>;
  /** The same account for the AWS_* variables. */
  env: Record<string, string>;
  /** Credentials files: one that the server does not know, and one that may only read. */
  credentials: Record<'wrong' | 'readOnly', string>;
  client: S3Client;
}

const name = 'backups';
const keyOf = (account: string) => ({ accessKey: account, secretKey: `secret-of-${account}` });

/** A real S3 server on loopback, which checks signatures. */
export async function startS3Server(): Promise<S3Server> {
  const weed = await ensureSeaweedFs({ progress: terminalProgress() });
  const directory = await mkdtemp(join(tmpdir(), 'cpr-s3-'));
  const file = (part: string) => join(directory, part);
  const identities = [
    { name: 'cpr', credentials: [keyOf('cpr')], actions: ['Admin'] },
    { name: 'reader', credentials: [keyOf('reader')], actions: ['Read', 'List'] },
  ];
  await writeFile(file('s3.json'), JSON.stringify({ identities }));
  for (const { accessKey, secretKey } of ['cpr', 'reader', 'wrong'].map(keyOf))
    await writeFile(
      file(accessKey),
      `[default]\naws_access_key_id = ${accessKey}\naws_secret_access_key = ${secretKey}\n`,
    );
  const ports = await freePorts(8);
  const flags = {
    ...Object.fromEntries(
      ['s3', 'master', 'volume', 'filer']
        .flatMap((part) => [`${part}.port`, `${part}.port.grpc`])
        .map((flag, index) => [flag, ports[index]]),
    ),
    dir: directory,
    ip: loopback,
    s3: true,
    's3.config': file('s3.json'),
    's3.port.iceberg': 0,
    's3.localSocket': file('s3.sock'),
    'filer.localSocket': file('filer.sock'),
    'master.telemetry': false,
    'master.volumeSizeLimitMB': 2000,
    'volume.max': 20,
  };
  const args = Object.entries(flags).map(([flag, value]) => `-${flag}=${value}`);
  const server = spawn('setpriv', ['--pdeathsig', 'KILL', weed, 'server', ...args], {
    cwd: directory,
    stdio: 'ignore',
  });
  const exited = once(server, 'exit');
  const endpoint = `http://${loopback}:${ports[0]}`;
  const { accessKey: accessKeyId, secretKey: secretAccessKey } = keyOf('cpr');
  const client = new S3Client({
    endpoint,
    region: 'us-east-1',
    forcePathStyle: true,
    maxAttempts: 1,
    credentials: { accessKeyId, secretAccessKey },
  });
  const close = async () => {
    client.destroy();
    server.kill('SIGKILL');
    await exited;
    await rm(directory, { recursive: true, force: true });
  };
  const acceptsWrites = async () => {
    await client.send(new CreateBucketCommand({ Bucket: name })).catch(() => {});
    await client.send(new PutObjectCommand({ Bucket: name, Key: 'ready', Body: 'yes' }));
    await client.send(new DeleteObjectCommand({ Bucket: name, Key: 'ready' }));
    return true as const;
  };
  await waitUntil('SeaweedFS accepts writes', acceptsWrites, { withinMs: 120_000 }).catch(
    async (error: unknown) => {
      await close();
      throw error;
    },
  );
  return {
    bucket: (prefix = '') => ({
      bucket: name,
      prefix,
      endpoint,
      region: 'us-east-1',
      credentials: file('cpr'),
    }),
    env: {
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
      AWS_ENDPOINT_URL: endpoint,
    },
    credentials: { wrong: file('wrong'), readOnly: file('reader') },
    client,
    [Symbol.asyncDispose]: close,
  };
}
