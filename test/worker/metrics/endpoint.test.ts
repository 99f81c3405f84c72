import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { after, before, describe, it } from 'node:test';
import { isWorkerError } from '../../../worker/errors.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { type Endpoint, openEndpoint } from '../../../worker/metrics/endpoint.ts';

describe('/metrics and /healthz', () => {
  let endpoint: Endpoint;
  let base: string;
  before(async () => {
    const [port] = await freePorts(1);
    endpoint = await openEndpoint(`127.0.0.1:${port}`);
    base = `http://127.0.0.1:${port}`;
  });
  after(() => endpoint.close());

  async function request(path: string, method = 'GET') {
    const response = await fetch(`${base}${path}`, { method });
    return { status: response.status, text: await response.text() };
  }

  it('respond while the worker is starting', async () => {
    assert.deepEqual(await request('/healthz'), { status: 503, text: 'The worker is starting.\n' });
    assert.deepEqual(await request('/livez'), { status: 200, text: 'alive\n' });
    const { status, text } = await request('/metrics?of=any');
    assert.equal(status, 200);
    assert.match(text, /^cpr_worker_ready 0$/m);
  });

  it('are the only paths, and are read-only', async () => {
    for (const path of ['/', '/metrics/', '/constructor', '/%00'])
      assert.deepEqual(
        await request(path),
        { status: 404, text: 'Not found. Use /metrics, /healthz or /livez.\n' },
        path,
      );
    assert.equal((await request('/metrics', 'POST')).status, 405);
    assert.deepEqual(await request('/healthz', 'HEAD'), { status: 503, text: '' });
  });

  for (const address of [
    '',
    '9464',
    ':9464',
    '127.0.0.1',
    '127.0.0.1:99999',
    'http://127.0.0.1:9464',
    '::1:9464',
  ])
    it(`are not served on '${address}', which is not IP:PORT`, async () => {
      await assert.rejects(
        openEndpoint(address),
        (error: unknown) => isWorkerError(error) && error.code === 'BadConfiguration',
      );
    });

  it('are not served on a port that is in use', async () => {
    await using squatter = createServer().listen(0, '127.0.0.1');
    await once(squatter, 'listening');
    const { port } = squatter.address() as AddressInfo;
    await assert.rejects(
      openEndpoint(`127.0.0.1:${port}`),
      (error: unknown) => isWorkerError(error) && error.code === 'PortTaken',
    );
  });
});
