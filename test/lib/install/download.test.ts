import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { unpackDownload } from '../../../lib/install/archive.ts';
import { download, type PinnedFile } from '../../../lib/install/download.ts';
import { mustRun } from '../../../lib/process.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';

const content = randomBytes(300_000);
const digest = digestOf(content);
const step = { update() {}, done() {}, fail() {} };

describe('a download', () => {
  let dir: string;
  let path: string;
  let servers: Server[];

  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'cpr-download-'));
    path = join(dir, 'file');
    servers = [];
  });
  afterEach(async () => {
    for (const server of servers) server.closeAllConnections();
    await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
    await rm(dir, { recursive: true });
  });

  /** Starts a server on loopback and returns its URL. */
  async function serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener);
    servers.push(server);
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  const fetch = (url: string, env: NodeJS.ProcessEnv = {}, expected = digest) =>
    download({ url, digest: expected }, path, { step, env });

  it('is saved once it is complete and matches its published checksum', async () => {
    await fetch(`${await serve((_, response) => response.end(content))}/file`);
    assert.deepEqual(await readFile(path), content);
    assert.deepEqual(await readdir(dir), ['file']);
  });

  it('is deleted on a checksum mismatch, and does not affect the next attempt', async () => {
    let sent = Buffer.from('captive portal: please log in');
    const url = `${await serve((_, response) => response.end(sent))}/file`;
    await assert.rejects(fetch(url), /checksum .*deleted/);
    assert.deepEqual(await readdir(dir), []);
    sent = content;
    await fetch(url);
    assert.deepEqual(await readFile(path), content);
  });

  it('resumes at the byte where the connection was lost', async () => {
    const requests: (string | undefined)[] = [];
    const url = await serve((request, response) => {
      requests.push(request.headers.range);
      if (requests.length > 1) return sendRange(request, response);
      response.writeHead(200, { 'content-length': content.length });
      response.write(content.subarray(0, 100_000));
      // Data in flight is lost with the connection, so wait until some is on disk.
      void untilNotEmpty(`${path}.part`).then(() => response.destroy());
    });
    await fetch(url);
    assert.deepEqual(await readFile(path), content);
    assert.equal(requests.length, 2);
    assert.match(requests[1] ?? '', /^bytes=[1-9]\d*-$/);
  });

  it('resumes after an earlier process was killed, even if the partial file is complete', async () => {
    const url = await serve(sendRange);
    for (const length of [1000, content.length]) {
      await writeFile(`${path}.part`, content.subarray(0, length));
      await fetch(url);
      assert.deepEqual(await readFile(path), content);
      await rm(path);
    }
  });

  it('restarts if the server does not support range requests', async () => {
    await writeFile(`${path}.part`, content.subarray(0, 1000));
    await fetch(await serve((_, response) => response.end(content)));
    assert.deepEqual(await readFile(path), content);
  });

  it('of a missing file fails without retries and reports the URL', async () => {
    let requests = 0;
    const url = await serve((_, response) => {
      requests += 1;
      response.writeHead(404).end();
    });
    await assert.rejects(fetch(`${url}/v1/file`), {
      message: `Cannot download ${url}/v1/file: the server returned 404 Not Found.`,
    });
    assert.equal(requests, 1);
  });

  it('from an unreachable server suggests what to check', async () => {
    const url = await serve(() => {});
    await new Promise((done) => servers.pop()?.close(done));
    await assert.rejects(
      fetch(url),
      /Cannot download \S+: .*ECONNREFUSED.* Check the network, and HTTPS_PROXY/,
    );
  });

  it('follows redirects', async () => {
    const target = await serve((_, response) => response.end(content));
    await fetch(await serve((_, response) => response.writeHead(302, { location: `${target}/x` }).end()));
    assert.deepEqual(await readFile(path), content);
  });

  it('uses the proxy from the environment, except for hosts in NO_PROXY', async () => {
    const seen: (string | undefined)[] = [];
    const proxy = await serve((request, response) => {
      seen.push(request.url);
      response.end(content);
    });
    await fetch('http://release.test/file', { HTTP_PROXY: proxy });
    assert.deepEqual(seen, ['http://release.test/file']);
    await rm(path);
    const origin = await serve((_, response) => response.end(content));
    await fetch(origin, { HTTP_PROXY: proxy, NO_PROXY: '127.0.0.1' });
    assert.equal(seen.length, 1);
  });

  it('trusts a CA from the system trust store, such as a corporate CA', async () => {
    const { pem, key } = await serverCertificate();
    const server = createSecureServer({ cert: pem, key }, (_, response) => response.end(content));
    servers.push(server);
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await writeFile(join(dir, 'authorities.pem'), pem);
    // Needs a separate process, because Node reads the system CAs only once.
    const program = `
      import { download } from ${JSON.stringify(join(import.meta.dirname, '../../../lib/install/download.ts'))};
      const step = { update() {}, done() {}, fail() {} };
      await download(${JSON.stringify({ url, digest })}, ${JSON.stringify(path)}, { step, env: {} });`;
    await mustRun([process.execPath, '--input-type=module', '--eval', program], {
      env: { SSL_CERT_FILE: join(dir, 'authorities.pem') },
    });
    assert.deepEqual(await readFile(path), content);
  });

  /** Serves an archive with two binaries. The archive name is the same for every version. */
  async function release(version: string): Promise<PinnedFile> {
    const commands = join(dir, version, 'kubernetes/server/bin');
    await mkdir(commands, { recursive: true });
    for (const name of ['kubelet', 'kubeadm']) await writeFile(join(commands, name), version);
    await mustRun(['tar', '-czf', join(dir, `${version}.tar.gz`), '-C', join(dir, version), 'kubernetes']);
    const archive = await readFile(join(dir, `${version}.tar.gz`));
    const url = `${await serve((_, response) => response.end(archive))}/kubernetes.tar.gz`;
    return { url, digest: digestOf(archive) };
  }

  const unpack = (archive: PinnedFile, command = 'kubelet') =>
    unpackDownload(archive, [`kubernetes/server/bin/${command}`], join(dir, 'out'), {
      step,
      env: { XDG_CACHE_HOME: join(dir, 'cache') },
    });

  it('of an archive keeps the requested files and deletes the archive', async () => {
    await unpack(await release('v1'));
    assert.deepEqual(await readdir(join(dir, 'out')), ['kubelet']);
    assert.deepEqual(await readdir(join(dir, 'cache/control-plane-recovery/downloads')), []);
  });

  it('of an archive does not reuse a leftover archive of another version', async () => {
    await assert.rejects(unpack(await release('v1'), 'not-in-it'));
    await unpack(await release('v2'));
    assert.equal(await readFile(join(dir, 'out/kubelet'), 'utf8'), 'v2');
  });
});

function digestOf(bytes: Uint8Array): string {
  return `sha512:${createHash('sha512').update(bytes).digest('hex')}`;
}

async function untilNotEmpty(file: string): Promise<void> {
  while (!(await stat(file).catch(() => undefined))?.size) await setTimeout(5);
}

/** Responds like a file server: from the requested byte, or with 416 if it is past the end. */
const sendRange: RequestListener = (request: IncomingMessage, response) => {
  const from = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? '')?.[1]);
  if (from >= content.length) return void response.writeHead(416).end();
  response.writeHead(206).end(content.subarray(from));
};
