import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { describe, it, type TestContext } from 'node:test';
import { connect } from 'node:tls';
import { gzipSync } from 'node:zlib';
import { failure } from '../../../client/failure.ts';
import { type Api, type ApiRequest, statusOf } from '../../../client/triggers/api.ts';
import { certificate, serverCertificate } from '../../activities/support/certificates.ts';
import { until } from '../../temporal/support/processes.ts';
import { serve, type TestServer } from './support/serve.ts';

/** An API that echoes each request. */
function echo(more: Partial<Api> = {}): Api & { calls: ApiRequest[] } {
  const calls: ApiRequest[] = [];
  return {
    calls,
    owns: (path) => path.startsWith('/echo'),
    handle: async (call) => {
      calls.push(call);
      const { method, path, body, base, caller } = call;
      return { status: 200, body: { method, path, body, base, caller } };
    },
    refuse: (problem, sentence) => ({ status: 418, body: { mine: problem, sentence } }),
    ...more,
  };
}

const connectToTemporal: Api['handle'] = async (_, { connect: connectTo }) => {
  await connectTo();
  return { status: 200 };
};

describe('the trigger server', () => {
  it('passes on the complete request, with its caller', async (t) => {
    const { ask, port, log } = await serve(t, { apis: [echo()] });
    const { status, body } = await ask('POST', '/echo//a%20b?x=1', { body: { é: 1 } });
    assert.equal(status, 200);
    assert.deepEqual(body, {
      method: 'POST',
      path: '/echo/a b',
      body: { é: 1 },
      base: `https://127.0.0.1:${port}`,
      caller: 'portal (127.0.0.1)',
    });
    const line = log.find(({ path }) => path === '/echo/a b');
    assert.deepEqual(
      [line?.['caller'], line?.['method'], line?.['status']],
      ['portal (127.0.0.1)', 'POST', 200],
    );
  });

  it('rejects an unreadable request in the error format of the API that owns the path', async (t) => {
    const api = echo();
    const { ask } = await serve(t, { apis: [api] });
    const cases: [path: string, headers: Record<string, string>, body: string | Buffer, expected: RegExp][] =
      [
        ['/echo', {}, '{"a":', /not valid JSON/],
        ['/echo', {}, Buffer.from('{"a":"é"}', 'latin1'), /not valid UTF-8/],
        ['/echo', { 'content-type': 'application/json; charset=utf-16' }, '{}', /Charset utf-16/],
        ['/echo', {}, Buffer.from('\uFEFF{}', 'utf16le'), /not valid UTF-8/],
        ['/echo', { 'content-encoding': 'gzip' }, gzipSync('{}'), /encoding gzip/],
        ['/echo/%ff', {}, '{}', /invalid UTF-8 percent-encoding/],
        ['/echo/a%2Fb', {}, '{}', /encoded slash/],
        ['/echo/%00', {}, '{}', /control characters/],
        ['/echo', { host: 'a b' }, '{}', /Host/],
      ];
    for (const [path, headers, body, expected] of cases) {
      const answer = await ask('POST', path, { body, headers });
      assert.equal(answer.status, 418, path);
      assert.equal(answer.body.mine, 'BadRequest');
      assert.match(answer.body.sentence, expected);
    }
    assert.deepEqual(api.calls, []);
  });

  it('returns 404 for a path that no API owns', async (t) => {
    const { ask } = await serve(t, { apis: [echo()] });
    const { status, body } = await ask('GET', '/other');
    assert.equal(status, 404);
    assert.equal(body.error.code, 'NotFound');
  });

  it('rejects a 10 MB body with an error that the client can read', async (t) => {
    const { ask } = await serve(t, { apis: [echo()] });
    const { body } = await ask('POST', '/echo', { body: Buffer.alloc(10_000_000, ' ') });
    assert.equal(body.mine, 'TooLarge');
    assert.match(body.sentence, / 1 MB/);
  });

  it('reports a Temporal outage without revealing its address, and recovers afterward', async (t) => {
    const unreachable = failure('TemporalUnreachable', {
      what: 'Temporal is not responding at secret-host:7233.',
    });
    let isDown = true;
    const connectTo = async () => (isDown ? Promise.reject(unreachable) : ({} as never));
    const { ask, log } = await serve(t, { apis: [echo({ handle: connectToTemporal })], connect: connectTo });
    const refused = await ask('GET', '/echo');
    assert.equal(refused.body.mine, 'Unavailable');
    assert.doesNotMatch(refused.body.sentence, /secret-host/);
    assert.match(JSON.stringify(log), /secret-host/);
    isDown = false;
    assert.equal((await ask('GET', '/echo')).status, 200);
  });

  it('logs an internal error without revealing it to the caller', async (t) => {
    const defect = new Error('a defect in line 7');
    const { ask, log } = await serve(t, { apis: [echo({ handle: () => Promise.reject(defect) })] });
    const { body } = await ask('GET', '/echo');
    assert.equal(body.mine, 'Unavailable');
    assert.doesNotMatch(body.sentence, /defect/);
    assert.match(JSON.stringify(log), /a defect in line 7/);
  });

  it('rate-limits a caller, and logs that once', async (t) => {
    const api = echo();
    const limits = { caller: { burst: 3, perSecond: 0 } };
    const { ask, log } = await serve(t, { apis: [api], limits });
    const statuses = [];
    for (let count = 0; count < 9; count++) statuses.push((await ask('GET', '/echo')).body.mine);
    assert.equal(api.calls.length, 3);
    assert.deepEqual(new Set(statuses.slice(3)), new Set(['TooMany']));
    assert.equal(log.filter(({ refused }) => /Too many/.test(String(refused))).length, 1);
  });

  it('completes in-flight requests before it stops', async (t) => {
    const started = Promise.withResolvers<void>();
    const go = Promise.withResolvers<void>();
    const answer = async () => {
      started.resolve();
      await go.promise;
      return { status: 200, body: 'done' };
    };
    const { ask, stop } = await serve(t, { apis: [echo({ handle: answer })] });
    const options = ask('GET', '/echo');
    await started.promise;
    const stopped = stop();
    go.resolve();
    assert.equal((await options).body, 'done');
    await stopped;
    await assert.rejects(ask('GET', '/echo'), /ECONNREFUSED/);
  });

  it('does not wait for an incomplete request when it stops', async (t) => {
    const { port, stop } = await serve(t, { apis: [], limits: { readTimeoutMs: 600_000 } });
    const { pem: ca } = await serverCertificate();
    const socket = connect({ port, host: '127.0.0.1', ca });
    socket.on('error', () => {});
    await once(socket, 'secureConnect');
    socket.write('GET /half HTTP/1.1\r\n');
    await stop();
  });

  it('loads a renewed certificate only once its key matches', async (t) => {
    const { port, triggers, log } = await serve(t, { apis: [echo()], rereadMs: 20 });
    const subject = async () => {
      const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false });
      await new Promise((resolve) => socket.once('secureConnect', resolve));
      const { CN } = socket.getPeerCertificate().subject;
      socket.destroy();
      return CN;
    };
    const renewed = await certificate('CN=renewed');
    await writeFile(triggers.certificate, renewed.pem);
    await until(() => log.some(({ msg }) => /Cannot use the server certificate/.test(String(msg))));
    assert.equal(await subject(), 'fake-api-localhost');
    await writeFile(triggers.key, renewed.key);
    await until(() => log.some(({ msg }) => msg === 'certificate renewed'));
    assert.equal(await subject(), 'renewed');
  });
});

const failsToStart = (change: (directory: string) => object) => async (t: TestContext) => {
  const { directory } = await serve(t, { apis: [] });
  await writeFile(`${directory}/empty`, '');
  const triggers = change(directory);
  await assert.rejects(serve(t, { apis: [], triggers }), { code: 'BadConfiguration' });
};

describe('a server with an unusable configuration', () => {
  const callers = { script: { certificate: 'robot' } };

  it(
    'does not start without a certificate',
    failsToStart((at) => ({ certificate: `${at}/missing` })),
  );
  it(
    'does not start with an empty key',
    failsToStart((at) => ({ key: `${at}/empty` })),
  );
  it(
    'does not fall back to the public CAs if its client CA file is empty',
    failsToStart((at) => ({ clientAuthorities: `${at}/empty`, callers })),
  );
  it('does not start on a port that is in use', async (t) => {
    const { port } = await serve(t, { apis: [] });
    const triggers = { listen: `127.0.0.1:${port}` };
    await assert.rejects(serve(t, { apis: [], triggers }), { code: 'AddressTaken' });
  });
});

const presents = ({ pem, key }: { pem: string; key: string }) => ({ token: null, cert: pem, key });

const authenticationResult = async ({ ask }: TestServer, options: Parameters<TestServer['ask']>[2]) => {
  const { body } = await ask('GET', '/echo', options);
  return body.mine ?? `called by ${body.caller}`;
};

it('the documentation lists every error code with its HTTP status', () => {
  const manual = readFileSync(new URL('../../../docs/triggers.md', import.meta.url), 'utf8');
  const rows = [...manual.matchAll(/^\| (\d{3}) \| `(\w+)` \|/gm)].map(([, status, code]) => [
    code,
    Number(status),
  ]);
  assert.deepEqual(Object.fromEntries(rows), statusOf);
});

describe('caller authentication', () => {
  it('accepts only the token that is currently in the file', async (t) => {
    const served = await serve(t, { apis: [echo()] });
    const file = `${served.directory}/portal.token`;
    assert.equal(await authenticationResult(served, {}), 'called by portal (127.0.0.1)');
    assert.equal(await authenticationResult(served, { token: 'wrong' }), 'NotProved');
    assert.equal(await authenticationResult(served, { token: null }), 'NotProved');
    await writeFile(file, 'another-token-of-the-portal');
    assert.equal(await authenticationResult(served, {}), 'NotProved');
    assert.equal(
      await authenticationResult(served, { token: 'another-token-of-the-portal' }),
      'called by portal (127.0.0.1)',
    );
    assert.doesNotMatch(JSON.stringify(served.log), /another-token|a-token-that/);
  });

  it('fails while the token file is empty, too short or missing', async (t) => {
    const served = await serve(t, { apis: [echo()] });
    const file = `${served.directory}/portal.token`;
    for (const token of ['', 'short']) {
      await writeFile(file, token);
      assert.equal(
        await authenticationResult(served, { headers: { authorization: `Bearer ${token}` } }),
        'NotProved',
      );
    }
    await rm(file);
    assert.equal(await authenticationResult(served, {}), 'NotProved');
  });

  it('rejects a token that two callers share', async (t) => {
    const served = await serve(t, { apis: [echo()] });
    const { callers } = served.triggers;
    Object.assign(callers, { other: callers['portal'] });
    assert.equal(await authenticationResult(served, {}), 'NotProved');
  });

  it('accepts a certificate from a configured CA with a known name', async (t) => {
    const [ours, unknown, theirs] = await Promise.all(
      ['CN=robot', 'CN=stranger', 'CN=robot'].map((name) => certificate(name)),
    );
    const served = await serve(t, { apis: [echo()] });
    const authorities = `${served.directory}/authorities.pem`;
    await writeFile(authorities, `${ours!.pem}${unknown!.pem}`);
    const withClientCa = await serve(t, {
      apis: [echo()],
      triggers: {
        trustedProxies: ['127.0.0.1'],
        clientAuthorities: authorities,
        callers: { script: { certificate: 'robot' } },
      },
    });
    assert.equal(await authenticationResult(withClientCa, presents(ours!)), 'called by script (127.0.0.1)');
    const fromProxy = { ...presents(ours!), headers: { 'x-forwarded-for': '192.0.2.1' } };
    assert.equal(await authenticationResult(withClientCa, fromProxy), 'NotProved');
    const fromPage = { ...presents(ours!), headers: { origin: 'https://example.com' } };
    assert.equal(await authenticationResult(withClientCa, fromPage), 'NotProved');
    assert.equal(await authenticationResult(withClientCa, presents(unknown!)), 'NotProved');
    assert.equal(await authenticationResult(withClientCa, presents(theirs!)), 'NotProved');
  });

  it('accepts local requests only if the inventory allows it, and never from a proxy or web page', async (t) => {
    const closed = await serve(t, { apis: [echo()] });
    assert.equal(await authenticationResult(closed, { token: null }), 'NotProved');
    const open = await serve(t, { apis: [echo()], triggers: { fromThisHost: true } });
    assert.equal(await authenticationResult(open, { token: null }), 'called by this host (127.0.0.1)');
    assert.equal(await authenticationResult(open, { token: 'wrong' }), 'NotProved');
    for (const name of ['x-forwarded-for', 'x-forwarded-proto', 'forwarded', 'origin', 'host'])
      assert.equal(
        await authenticationResult(open, { token: null, headers: { [name]: '127.0.0.1' } }),
        'NotProved',
      );
  });
});
