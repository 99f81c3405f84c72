import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { link, readFile, stat } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import type { Api } from '../../../client/triggers/api.ts';
import { defaultErrorResponse } from '../../../client/triggers/refuse.ts';
import { parseInventory } from '../../../worker/config/inventory.ts';
import { type RequestOptions, serve } from './support/serve.ts';

const trigger: Api = {
  owns: (path) => path === '/trigger',
  handle: async ({ caller }) => ({ status: 200, body: caller }),
  refuse: defaultErrorResponse,
};
const page: Api = {
  ...trigger,
  owns: (path) => path === '/',
  isPublic: true,
  userOf: ({ cookie }) => cookie,
};
const apis = [trigger, page];

const forwardedFor = (hops: string) => ({ headers: { 'x-forwarded-for': hops } });

function parseProxies(...trustedProxies: string[]) {
  const triggers = { listen: '127.0.0.1:8443', certificate: 'crt', key: 'key', trustedProxies };
  return parseInventory(JSON.stringify({ triggers, clusters: {} }), { file: 'clusters.yaml', baseDir: '/' });
}

describe('Behind a proxy,', () => {
  const triggers = { trustedProxies: ['127.0.0.1', '10.0.0.0/8', 'fd00::/8'] };

  it('the client is the last address that a trusted proxy vouches for', async (t) => {
    const { ask } = await serve(t, { apis, triggers });
    const clients = {
      '192.0.2.1': '192.0.2.1',
      '198.51.100.9, 192.0.2.1, fd00::1,10.1.2.3': '192.0.2.1',
      '192.0.2.1:4711': '192.0.2.1',
      '[2001:db8::1]:4711': '2001:db8::1',
      '::ffff:192.0.2.1': '192.0.2.1',
      '192.0.2.1, unknown, 10.1.2.3': '10.1.2.3',
      '': '127.0.0.1',
    };
    for (const [hops, client] of Object.entries(clients))
      assert.equal((await ask('GET', '/trigger', forwardedFor(hops))).body, `portal (${client})`, hops);
  });

  it('nobody else can name the client', async (t) => {
    const { ask } = await serve(t, { apis, triggers: { trustedProxies: ['10.0.0.0/8'] } });
    assert.equal((await ask('GET', '/', forwardedFor('192.0.2.1, 10.0.0.1'))).body, '127.0.0.1');
  });

  it('no request is from this host', async (t) => {
    const { ask } = await serve(t, { apis, triggers: { ...triggers, fromThisHost: true } });
    for (const options of [{}, forwardedFor('127.0.0.9')])
      assert.equal((await ask('GET', '/trigger', { token: null, ...options })).status, 401);
  });

  it('anonymous requests use up only the limit of their own address', async (t) => {
    const { ask } = await serve(t, { apis, triggers, limits: { address: { burst: 1, perSecond: 0 } } });
    const signedIn = { headers: { cookie: 'anna' } };
    const requests: [path: string, RequestOptions, status: number][] = [
      ['/', {}, 200],
      ['/', {}, 429],
      ['/trigger', { token: 'wrong' }, 429],
      ['/trigger', {}, 200],
      ['/', forwardedFor('192.0.2.1'), 200],
      ['/', signedIn, 200],
      ['/', signedIn, 429],
    ];
    for (const [path, options, status] of requests)
      assert.equal((await ask('GET', path, options)).status, status, JSON.stringify([path, options]));
  });

  it('the connection limit of one address does not apply', async (t) => {
    const limits = { connectionsPerAddress: 0 };
    assert.equal((await (await serve(t, { apis, limits, triggers })).ask('GET', '/')).status, 200);
    await assert.rejects((await serve(t, { apis, limits })).ask('GET', '/'));
  });

  it('the inventory must list it by address', () => {
    assert.deepEqual(
      parseProxies(...triggers.trustedProxies).triggers?.trustedProxies,
      triggers.trustedProxies,
    );
    for (const written of ['proxy.example.com', '10.0.0.0/33', '10.0.0.1:443', '0.0.0.0/0', '::/0'])
      assert.throws(() => parseProxies(written), /trustedProxies.*expected/s, written);
  });
});

async function askSocket(socketPath: string, path: string, headers = {}): Promise<string> {
  return text(
    await new Promise<IncomingMessage>((resolve, reject) =>
      get({ socketPath, path, headers }, resolve).on('error', reject),
    ),
  );
}

const serveOn = (t: TestContext, socket: string) => serve(t, { apis, triggers: { socket } });

describe('The Unix socket', () => {
  it('admits its user and group without a credential, but no proxy, and has no page', async (t) => {
    const socket = `${(await serve(t, { apis })).directory}/api.sock`;
    const { ask, stop } = await serveOn(t, socket);
    assert.equal((await stat(socket)).mode & 0o777, 0o660);
    assert.equal(await askSocket(socket, '/trigger'), 'this host (Unix socket)');
    assert.match(await askSocket(socket, '/trigger', { via: '1.1 proxy' }), /does not count as local/);
    assert.match(await askSocket(socket, '/'), /NotFound/);
    assert.equal((await ask('GET', '/trigger', { token: null })).status, 401);
    await stop();
    assert.ok(!existsSync(socket));
  });

  it('replaces a stale socket, and nothing else', async (t) => {
    const { directory, triggers } = await serve(t, { apis });
    const [live, stale] = [`${directory}/live`, `${directory}/stale`];
    const first = await serveOn(t, live);
    await assert.rejects(serveOn(t, live), { code: 'AddressTaken' });
    await link(live, stale);
    await first.stop();
    await serveOn(t, stale);
    assert.equal(await askSocket(stale, '/trigger'), 'this host (Unix socket)');
    for (const path of [triggers.key, `${directory}/missing/api.sock`, `${directory}/${'a'.repeat(100)}`])
      await assert.rejects(serveOn(t, path), { code: 'BadConfiguration' });
    assert.match(await readFile(triggers.key, 'utf8'), /PRIVATE KEY/);
  });
});
