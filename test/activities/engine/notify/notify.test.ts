import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it, type TestContext } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import type { Notifier } from '../../../../activities/engine/notify/notifier.ts';
import { createNotifyActivities } from '../../../../activities/engine/notify/notify.ts';
import { testNotification } from '../../../../domain/notifications/text.ts';
import {
  type Responder,
  respondWith,
  secretPart,
  secretQuery,
  startReceiver,
} from '../../../support/receiver.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-notify-'));
after(() => rmSync(directory, { recursive: true }));
const notification = testNotification('lab', 'anna', '2026-11-22T12:00:00.000Z', 'x');

async function receiver(t: TestContext, answer?: Responder) {
  const started = await startReceiver(answer);
  t.after(() => started.close());
  return started;
}

interface Sending extends Partial<Notifier> {
  limitMs?: number;
  name?: string;
  env?: NodeJS.ProcessEnv;
}

/** Sends one message to the notifier `ops`, whose file contains `secret`, or is missing if that is undefined. */
function send(
  secret: string | undefined,
  { kind = 'json', limitMs = 5_000, name = 'ops', env = {}, ...more }: Sending = {},
) {
  const file = join(directory, crypto.randomUUID());
  if (secret !== undefined) writeFileSync(file, `${secret}\n`);
  const activities = createNotifyActivities({
    notifiers: { ops: { kind, file, ...more } },
    webUi: () => undefined,
    limitMs,
    env,
  });
  const quiet = new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') });
  return quiet.run((input) => activities.notify(input), { cluster: 'lab', name, notice: notification });
}

/** Returns the failure, and asserts that no part of it contains the secret. */
async function failureOf(sending: Promise<unknown>): Promise<ApplicationFailure> {
  const error: unknown = await sending.then(
    () => assert.fail('sending should have failed'),
    (thrown: unknown) => thrown,
  );
  assert.ok(error instanceof ApplicationFailure, String(error));
  const everything = `${error.stack} ${JSON.stringify(error)} ${String(error.cause)}`;
  for (const secret of [secretPart, secretQuery]) assert.ok(!everything.includes(secret), everything);
  return error;
}

describe('a message to a webhook', { timeout: 60_000 }, () => {
  it('arrives once, as JSON, at the URL in the file', async (t) => {
    const { got, address } = await receiver(t);
    assert.deepEqual(await send(address), { kind: 'json', sent: true });
    assert.equal(got.length, 1);
    assert.equal(got[0]?.body['id'], notification.id);
    assert.equal(got[0]?.path, `/services/${secretPart}?sig=${secretQuery}`);
  });

  it('goes to the PagerDuty URL from the inventory, with the key from the file', async (t) => {
    const { got, address } = await receiver(t, respondWith(202));
    await send('k3yOfTheService', { kind: 'pagerduty', address });
    assert.equal(got[0]?.body['routing_key'], 'k3yOfTheService');
  });

  it('uses HTTP_PROXY, except for hosts in NO_PROXY', async (t) => {
    const { got, address } = await receiver(t);
    const proxy = await receiver(t);
    const HTTP_PROXY = new URL(proxy.address).origin;
    await send(address, { env: { HTTP_PROXY } });
    assert.deepEqual([proxy.got.length, got.length], [1, 0]);
    assert.equal(proxy.got[0]?.path, address);
    await send(address, { env: { HTTP_PROXY, NO_PROXY: '127.0.0.1' } });
    assert.deepEqual([proxy.got.length, got.length], [1, 1]);
  });

  const transient: [string, Responder, RegExp, { limitMs: number }?][] = [
    ['is down', respondWith(500, 'oops'), /HTTP 500: oops/],
    ['is overloaded', respondWith(429), /HTTP 429$/],
    ['is slow', () => {}, /^no response within 0.3 s$/, { limitMs: 300 }],
    ['closes the connection', (response) => response.destroy(), /^cannot connect .* \(ECONNRESET\)$/],
  ];
  for (const [how, answer, expected, options] of transient) {
    it(`is retried if the service ${how}`, async (t) => {
      const { address } = await receiver(t, answer);
      const { message, nonRetryable } = await failureOf(send(address, options));
      assert.match(message, expected);
      assert.notEqual(nonRetryable, true);
    });
  }

  const waits: [string, string, number | undefined][] = [
    ['seconds', '7', 7_000],
    ['an hour at most', '999999', 3_600_000],
    ['a date', new Date(Date.now() + 9_999_999).toUTCString(), 3_600_000],
    ['nonsense', 'soon', undefined],
  ];
  for (const [what, retryAfter, delay] of waits) {
    it(`honors Retry-After: ${what}`, async (t) => {
      const { address } = await receiver(t, respondWith(429, '', { 'retry-after': retryAfter }));
      const { nextRetryDelay } = await failureOf(send(address));
      assert.equal(nextRetryDelay, delay);
    });
  }

  it('fails immediately on a permanent error, and suggests a fix', async (t) => {
    const { address } = await receiver(t, respondWith(404, 'no_service'));
    const { nonRetryable, message } = await failureOf(send(address));
    assert.equal(nonRetryable, true);
    assert.match(message, /^the service returned HTTP 404: no_service; check the contents of .+, or replace/);
  });

  it('follows no redirect', async (t) => {
    const other = await receiver(t);
    const moved = await receiver(t, respondWith(302, '', { location: other.address }));
    assert.match((await failureOf(send(moved.address))).message, /302; redirects/);
    assert.equal(other.got.length, 0);
  });

  it('reads only the start of an endless response', async (t) => {
    const { address } = await receiver(t, (response) => {
      response.writeHead(400);
      const more = () => {
        if (!response.destroyed) response.write('no '.repeat(10_000), () => setImmediate(more));
      };
      more();
    });
    assert.match((await failureOf(send(address))).message, /HTTP 400: no no/);
  });

  it('omits a response that echoes the secret', async (t) => {
    const { address } = await receiver(t, respondWith(400, `unknown webhook /services/${secretPart}`));
    assert.match((await failureOf(send(address))).message, /HTTP 400; /);
  });

  it('requires a file that contains only the secret, and names the file otherwise', async (t) => {
    const { address, got } = await receiver(t);
    assert.match((await failureOf(send(undefined))).message, /cannot read .* \(ENOENT\)/);
    assert.match((await failureOf(send(`webhook: ${address}`))).message, /only the webhook URL/);
    const key = send('two words', { kind: 'pagerduty', address });
    assert.match((await failureOf(key)).message, /PagerDuty integration key/);
    assert.equal(got.length, 0);
  });

  it('is not sent to a notifier that is not in the inventory', async (t) => {
    const { address, got } = await receiver(t);
    const { message } = await failureOf(send(address, { name: 'constructor' }));
    assert.match(message, /has no constructor under notify/);
    assert.equal(got.length, 0);
  });
});
