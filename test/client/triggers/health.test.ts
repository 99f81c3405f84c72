import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '../../../client/failure.ts';
import { healthApi } from '../../../client/triggers/health-api.ts';
import { serve } from './support/serve.ts';

test('/healthz needs no credential, follows Temporal, and names no hosts', async (t) => {
  let isUp = true;
  const isOpen = async () => {
    if (isUp) return false;
    throw failure('TemporalUnreachable', { what: 'Cannot reach temporal.internal:7233.' });
  };
  const { ask, log } = await serve(t, { apis: [healthApi()], gateway: { isOpen } });
  const probe = async (method = 'GET', path = '/healthz') => {
    const { status, body } = await ask(method, path, { token: null });
    return `${status} ${body}`;
  };
  assert.equal(await probe(), '200 ready\n');
  assert.deepEqual(log, []);
  isUp = false;
  assert.match(await probe(), /^503 Temporal is currently unavailable/);
  isUp = true;
  assert.equal(await probe('HEAD'), '200 ');
  assert.match(await probe('POST'), /^405/);
  assert.match(await probe('GET', '/healthz/other'), /^401/);
});

test('/livez needs no Temporal, and no probe is rate limited', async (t) => {
  const limits = { address: { burst: 0, perSecond: 0 } };
  const { ask } = await serve(t, {
    apis: [healthApi()],
    limits,
    connect: () => Promise.reject(new Error('down')),
  });
  assert.equal((await ask('GET', '/livez', { token: null })).status, 200);
  assert.equal((await ask('GET', '/healthz', { token: null })).status, 503);
});
