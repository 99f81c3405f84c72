import { createWriteStream } from 'node:fs';
import { mkdir, rename, rm, stat } from 'node:fs/promises';
import * as http from 'node:http';
import * as https from 'node:https';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { getCACertificates } from 'node:tls';
import { sizeOf } from '../../domain/text.ts';
import { exists } from '../files.ts';
import type { Step } from '../progress.ts';
import { PermanentFailure } from '../wait.ts';
import { digestOf } from './cache.ts';
import { isDiskFull } from './disk.ts';

/** A file with a known checksum. */
export interface PinnedFile {
  url: string;
  /** The published checksum: "sha512:65c7…". */
  digest: string;
}

export interface DownloadOptions {
  step: Pick<Step, 'update'>;
  signal?: AbortSignal | undefined;
  /** Proxies: `HTTPS_PROXY`, `HTTP_PROXY`, `NO_PROXY`. */
  env?: NodeJS.ProcessEnv;
}

/** A connection that is idle for this long counts as broken. */
const IDLE_TIMEOUT_MS = 30_000;
/** Limit on consecutive attempts that receive no data. */
const MAX_STALLED_ATTEMPTS = 3;
const REDIRECTS = 5;

/**
 * Downloads to `path`.part and renames it to `path` once the checksum is verified. An interrupted download resumes,
 * even in a later process.
 */
export async function download(file: PinnedFile, path: string, options: DownloadOptions): Promise<void> {
  if (await exists(path)) return;
  const part = `${path}.part`;
  await mkdir(dirname(part), { recursive: true });
  await fetchAll(file.url, part, options);
  options.step.update('verifying the checksum');
  const digest = await digestOf(part, file.digest.split(':')[0] ?? '');
  if (digest !== file.digest) {
    await rm(part);
    throw new Error(
      `${file.url} does not match its published checksum (${digest.slice(0, 23)}… instead of ` +
        `${file.digest.slice(0, 23)}…), so it was deleted. A proxy or a mirror may have changed it.`,
    );
  }
  await rename(part, path);
}

async function fetchAll(url: string, part: string, options: DownloadOptions): Promise<void> {
  for (let stalledAttempts = 0; ;) {
    const before = await bytesIn(part);
    try {
      return await fetchRest(url, part, before, options);
    } catch (error) {
      options.signal?.throwIfAborted();
      if (isDiskFull(error)) await rm(part, { force: true });
      if (error instanceof PermanentFailure || isDiskFull(error)) throw error;
      stalledAttempts = (await bytesIn(part)) > before ? 0 : stalledAttempts + 1;
      if (stalledAttempts === MAX_STALLED_ATTEMPTS)
        throw new Error(networkErrorMessage(url, error), { cause: error });
    }
  }
}

async function fetchRest(url: string, part: string, from: number, options: DownloadOptions): Promise<void> {
  const response = await request(url, from, options);
  const { statusCode } = response;
  // The file is already complete; the checksum verifies it.
  if (statusCode === 416) return void response.destroy();
  if (statusCode !== 200 && statusCode !== 206) {
    response.destroy();
    throw new PermanentFailure(
      `Cannot download ${url}: the server returned ${statusCode} ${response.statusMessage}.`,
    );
  }
  // A server without support for ranges sends the whole file.
  const start = statusCode === 206 ? from : 0;
  const total = start + Number(response.headers['content-length'] ?? Number.NaN);
  let received = start;
  response.on('data', (chunk: Buffer) => {
    received += chunk.length;
    options.step.update(progressText(received, total));
  });
  await pipeline(response, createWriteStream(part, { flags: start > 0 ? 'a' : 'w' }), {
    signal: options.signal,
  });
}

async function request(
  url: string,
  from: number,
  { signal, env = process.env }: DownloadOptions,
): Promise<http.IncomingMessage> {
  let target = new URL(url);
  for (let hop = 0; hop <= REDIRECTS; hop += 1) {
    const response = await get(target, from, env, signal);
    const { location } = response.headers;
    if (location === undefined || (response.statusCode ?? 0) >= 400) return response;
    response.destroy();
    target = new URL(location, target);
  }
  throw new PermanentFailure(`Cannot download ${url}: more than ${REDIRECTS} redirects.`);
}

/** Avoids `fetch`, which uses proxies only if Node was started with that option. */
function get(
  url: URL,
  from: number,
  proxyEnv: NodeJS.ProcessEnv,
  signal: AbortSignal | undefined,
): Promise<http.IncomingMessage> {
  const isHttps = url.protocol === 'https:';
  const send = isHttps ? https.get : http.get;
  const agent = isHttps ? new https.Agent({ proxyEnv, ca: trustedCas() }) : new http.Agent({ proxyEnv });
  const headers = from > 0 ? { range: `bytes=${from}-` } : {};
  return new Promise((resolve, reject) => {
    const outgoing = send(url, { agent, headers, signal, timeout: IDLE_TIMEOUT_MS }, resolve);
    outgoing.on('timeout', () =>
      outgoing.destroy(new Error(`no data received for ${IDLE_TIMEOUT_MS / 1000} s`)),
    );
    outgoing.on('error', reject);
  });
}

/** Node's bundled CAs do not include corporate CAs, which are only in the system trust store. */
function trustedCas(): string[] {
  return [...getCACertificates('default'), ...getCACertificates('system')];
}

async function bytesIn(path: string): Promise<number> {
  return stat(path).then(
    ({ size }) => size,
    () => 0,
  );
}

/** "120 MiB of 334 MiB", or "120 MiB" if the server does not report the size. */
function progressText(received: number, total: number): string {
  return Number.isNaN(total) ? sizeOf(received) : `${sizeOf(received)} of ${sizeOf(total)}`;
}

function networkErrorMessage(url: string, error: unknown): string {
  const why = error instanceof Error ? error.message || error.name : String(error);
  return (
    `Cannot download ${url}: ${why}. Check the network, and HTTPS_PROXY if you use a proxy, ` +
    'then run the same command again to resume.'
  );
}
