import { getFips, hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { devNull, homedir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  paginateListObjectsV2,
  S3Client,
} from '@aws-sdk/client-s3';
import { fromIni } from '@aws-sdk/credential-provider-ini';
import { Upload } from '@aws-sdk/lib-storage';
import { type Bucket, type ObjectStore, type ObjectWriter, StorageError } from './object-store.ts';
import { writeTo } from './write-to.ts';

/** S3 allows 10,000 parts, so an object can have 48 GiB. Each part in flight is held in memory. */
const PART_BYTES = 5 * 1024 ** 2;
const PARTS_IN_FLIGHT = 2;
const STALL_MS = 60_000;

/** Aborting `signal` ends all requests. */
export function s3Store(settings: Bucket, signal?: AbortSignal): ObjectStore {
  const { bucket, prefix } = settings;
  const client = createClient(settings);
  const options = signal ? { abortSignal: signal } : {};
  const target = (name: string) => ({ Bucket: bucket, Key: prefix + name });
  const pathOf = (name = '') => `s3://${bucket}/${prefix}${name}`;
  const failTo =
    (operation: string, name: string) =>
    (error: unknown): never => {
      const { reason, kind } = explain(error, settings);
      throw new StorageError(`${pathOf(name)}: cannot ${operation}: ${reason}`, kind);
    };
  const end = () => client.destroy();
  // The requests of an upload do not accept an abort signal, so they are ended by destroying the client.
  signal?.addEventListener('abort', end, { once: true });

  async function list(start: string): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    const request = { Bucket: bucket, Prefix: prefix + start };
    for await (const { Contents = [] } of paginateListObjectsV2({ client }, request, options))
      for (const { Key = '', Size = 0 } of Contents) sizes.set(Key.slice(prefix.length), Size);
    return sizes;
  }

  async function removeUnfinished(name: string): Promise<void> {
    const { Bucket: from, Key } = target(name);
    const listing = new ListMultipartUploadsCommand({ Bucket: from, Prefix: Key });
    for (const { Key: key, UploadId } of (await client.send(listing, options)).Uploads ?? [])
      if (key === Key)
        await client
          .send(new AbortMultipartUploadCommand({ ...target(name), UploadId }), options)
          .catch(unlessGone);
  }

  return {
    pathOf,
    list: (start) => list(start).catch(failTo('list', '')),
    create: (name) => Promise.resolve(startUpload(client, target(name), failTo('write', name))),
    async *read(name) {
      try {
        const { Body } = await client.send(new GetObjectCommand(target(name)), options);
        // In Node, the body is the HTTP response.
        yield* withoutStall(Body as Readable);
      } catch (error) {
        failTo('read', name)(error);
      }
    },
    remove: (name) =>
      client
        .send(new DeleteObjectCommand(target(name)), options)
        .then(() => {}, unlessGone)
        .catch(failTo('delete', name)),
    removeUnfinished: (name) => removeUnfinished(name).catch(failTo('abort unfinished uploads', name)),
    [Symbol.dispose]() {
      signal?.removeEventListener('abort', end);
      end();
    },
  };
}

/** Unlike Amazon S3, Google Cloud Storage responds with 404 when a missing object is deleted. */
function unlessGone(error: SdkError): void {
  if (error.$metadata?.httpStatusCode !== 404 || error.name === 'NoSuchBucket') throw error;
}

function createClient(settings: Bucket): S3Client {
  const { endpoint, credentials } = settings;
  const client = new S3Client({
    region: regionOf(settings, process.env),
    followRegionRedirects: true,
    ...(endpoint !== undefined && { endpoint, forcePathStyle: true }),
    ...(credentials !== undefined && {
      credentials: fromIni({
        filepath: credentials,
        configFilepath: devNull,
        profile: 'default',
        ignoreCache: true,
      }),
    }),
    // Many compatible servers reject the SDK's checksum trailers. Every copy is read back instead.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    requestHandler: { connectionTimeout: 10_000, socketTimeout: STALL_MS },
  });
  // A bucket with Object Lock retention rejects an upload without a checksum. FIPS mode has no MD5.
  client.middlewareStack.add(
    (next) => (args) => {
      const { body, headers } = args.request as { body: unknown; headers: Record<string, string> };
      if (body instanceof Uint8Array && !getFips()) headers['content-md5'] = hash('md5', body, 'base64');
      return next(args);
    },
    { step: 'build' },
  );
  return client;
}

function startUpload(
  client: S3Client,
  target: { Bucket: string; Key: string },
  fail: (error: unknown) => never,
): ObjectWriter {
  const body = new PassThrough();
  const params = { ...target, Body: body };
  // After an error, the upload aborts its parts.
  const done = new Upload({ client, params, partSize: PART_BYTES, queueSize: PARTS_IN_FLIGHT }).done();
  let error: unknown;
  const settled = done.catch((thrown: unknown) => void (error = thrown));
  // A failed upload destroys the body, but only `done` has the reason.
  body.on('error', () => {});
  const failed = () => settled.then(() => fail(error ?? new Error('the upload ended early')));
  return {
    async write(...parts) {
      for (const bytes of parts) if (!(await writeTo(body, bytes))) await failed();
    },
    async finish() {
      body.end();
      await done.catch(fail);
    },
    async [Symbol.asyncDispose]() {
      body.destroy(new Error('discarded'));
      await settled;
    },
  };
}

/** The SDK's socket timeout ends with the response headers. */
async function* withoutStall(body: Readable): AsyncIterable<Uint8Array> {
  let isWaiting = true;
  const expire = () => isWaiting && body.destroy(new Error(`no data for ${STALL_MS / 1000} s`));
  const timer = setTimeout(expire, STALL_MS);
  try {
    for await (const chunk of body) {
      isWaiting = false;
      yield chunk;
      isWaiting = true;
      timer.refresh();
    }
  } finally {
    clearTimeout(timer);
  }
}

interface SdkError extends NodeJS.ErrnoException {
  $metadata?: { httpStatusCode?: number };
}

function explain(
  error: unknown,
  { endpoint, credentials }: Bucket,
): { reason: string; kind?: StorageError['kind'] } {
  const { name, message, code, $metadata } = error as SdkError;
  const status = $metadata?.httpStatusCode;
  const source = credentials ?? describeEnvironment();
  if (name === 'NoSuchKey') return { reason: 'no such object', kind: 'missing' };
  if (name === 'NoSuchBucket') return { reason: 'the bucket does not exist', kind: 'denied' };
  if (name === 'CredentialsProviderError')
    return { reason: `no S3 credentials were found in ${source}`, kind: 'denied' };
  if (status === 401 || status === 403 || isTokenUnusable(error as SdkError))
    return {
      reason: `access denied with the credentials in ${source} (${name}: ${message})`,
      kind: 'denied',
    };
  if (status !== undefined) return { reason: `HTTP ${status}, ${name}: ${message}` };
  return { reason: `the connection to ${endpoint ?? 'Amazon S3'} failed: ${message || code}` };
}

function describeEnvironment(): string {
  const role = process.env['AWS_ROLE_ARN'];
  return role ? `the environment, which names the role ${role}` : 'the environment';
}

/** A web identity token that cannot be read, or that STS rejects, which it does with HTTP 400. */
function isTokenUnusable({ name, path }: SdkError): boolean {
  if (name === 'InvalidIdentityTokenException') return true;
  return path !== undefined && path === process.env['AWS_WEB_IDENTITY_TOKEN_FILE'];
}

/** In the order of the AWS CLI. The user's profile does not apply to a bucket with its own credentials file. */
export function regionOf(
  { region, credentials }: Pick<Bucket, 'region' | 'credentials'>,
  env: NodeJS.ProcessEnv,
): string {
  const named = region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'];
  return named || (credentials === undefined && profileRegion(env)) || 'us-east-1';
}

function profileRegion(env: NodeJS.ProcessEnv): string | undefined {
  const profile = env['AWS_PROFILE'] || 'default';
  try {
    const text = readFileSync(env['AWS_CONFIG_FILE'] || join(homedir(), '.aws', 'config'), 'utf8');
    const section = text.split(/^\[(?:profile +)?/m).find((one) => one.startsWith(`${profile}]`));
    return /^region *= *([\w-]+)/m.exec(section ?? '')?.[1];
  } catch {
    // The server redirects or rejects a request for the wrong region.
    return undefined;
  }
}
