import assert from 'node:assert/strict';
import {
  chmodSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { keepTokensRenewed, renewToken } from '../../../worker/credentials/renew-token.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../../activities/support/fakes/api.ts';
import { ownToken } from '../../activities/support/own-tokens.ts';

const tokenPath = '/api/v1/namespaces/control-plane-recovery/serviceaccounts/cpr/token';
const { signal } = new AbortController();

/** A cluster whose API issues tokens. By default, the token in the kubeconfig is due for renewal. */
async function site(
  t: TestContext,
  {
    old = ownToken({ old: 11 }),
    fresh = ownToken(),
    answer = (): FakeResponse | undefined => undefined,
  } = {},
) {
  const tokens = [old];
  const api = await fakeApi(
    t,
    (call: FakeCall) => {
      const instead = answer();
      if (instead !== undefined) return instead;
      if (call.path !== tokenPath) return { status: 201, body: { status: { allowed: true } } };
      tokens.push(fresh);
      return { status: 201, body: { status: { token: fresh } } };
    },
    { tokens },
  );
  const { kubeconfig } = api;
  const read = () => readFileSync(kubeconfig, 'latin1');
  return { ...api, old, fresh, tokens, read, beside: () => readdirSync(dirname(kubeconfig)) };
}

describe('the token in a kubeconfig', () => {
  it('is renewed with the same lifetime, and only after the API has accepted the new token', async (t) => {
    const { kubeconfig, calls, old, fresh, read, beside } = await site(t);
    const before = read();
    const done = await renewToken({ kubeconfig }, signal);
    assert.equal(done?.renewed, true);
    assert.equal(read(), before.replace(old, fresh));
    assert.deepEqual(
      calls.map(({ path }) => path.split('/').at(-1)),
      ['token', 'selfsubjectaccessreviews'],
    );
    const [{ body } = assert.fail()] = calls;
    assert.deepEqual((body as { spec: object }).spec, { expirationSeconds: 30 * 86_400 });
    assert.deepEqual(beside(), ['kubeconfig']);
    assert.equal(
      (await renewToken({ kubeconfig }, signal))?.renewed,
      false,
      'the new token should not be due',
    );
  });

  it('is replaced without changing comments, quotes, line endings, file mode or symlinks', async (t) => {
    const { kubeconfig, fresh, old, read, beside } = await site(t);
    const written = `# ours, für alle\r\n${read().replace(`token: ${old}`, `"token": '${old}' # of cpr`).replaceAll('\n', '\r\n')}`;
    const link = join(dirname(kubeconfig), 'link');
    symlinkSync('kubeconfig', link);
    for (const bytes of [Buffer.from(written), Buffer.from(`\uFEFF${written}`, 'utf16le')]) {
      writeFileSync(kubeconfig, bytes);
      chmodSync(kubeconfig, 0o640);
      await renewToken({ kubeconfig: link }, signal);
      const encoding = bytes[0] === 0xff ? 'utf16le' : 'utf8';
      assert.equal(readFileSync(kubeconfig, encoding), bytes.toString(encoding).replace(old, fresh));
      assert.equal(statSync(kubeconfig).mode & 0o777, 0o640);
    }
    assert.deepEqual(beside(), ['kubeconfig', 'link']);
  });

  const others: [string, (text: string, old: string) => string][] = [
    ['is not due', (text, old) => text.replace(old, ownToken({ old: 9 }))],
    ['does not expire', (text, old) => text.replace(old, ownToken({ exp: undefined }))],
    ['belongs to a person', (text, old) => text.replace(old, ownToken({ old: 11, sub: 'anna' }))],
    [
      'is bound to a Secret',
      (text, old) => text.replace(old, ownToken({ old: 11, 'kubernetes.io': { secret: {} } })),
    ],
    ['is not a JWT', (text, old) => text.replace(old, 'sha256~abc')],
    ['is in a separate file', (text) => text.replace('token:', 'tokenFile:')],
    [
      'is used together with a certificate',
      (text) => text.replace('token:', 'client-certificate: a.crt\n      token:'),
    ],
    ['comes from an exec plugin', (text) => text.replace('token:', 'exec: { command: oc }\n      token:')],
    ['is in a file that is not a kubeconfig', () => '- \t: ['],
  ];
  for (const [what, change] of others) {
    it(`is not renewed if it ${what}`, async (t) => {
      const { kubeconfig, old, read, calls } = await site(t);
      const written = change(read(), old);
      writeFileSync(kubeconfig, written);
      assert.ok(!(await renewToken({ kubeconfig }, signal))?.renewed);
      assert.equal(read(), written);
      assert.deepEqual(calls, []);
    });
  }

  const failures: [string, Parameters<typeof site>[1], RegExp][] = [
    ['the role is missing', { answer: () => refused(403, 'serviceaccounts "cpr" is forbidden') }, /403/],
    ['the cluster does not respond', { answer: () => 'cut' }, /POST/],
    [
      'the new token is for another account',
      { fresh: ownToken({ sub: 'system:serviceaccount:a:b' }) },
      /no token for this service account/,
    ],
    ['the new token expires earlier', { fresh: ownToken({ life: 1 }) }, /valid beyond/],
  ];
  for (const [what, how, why] of failures) {
    it(`is kept if ${what}`, async (t) => {
      const { kubeconfig, read, beside } = await site(t, how);
      const before = read();
      await assert.rejects(renewToken({ kubeconfig }, signal), why);
      assert.equal(read(), before);
      assert.deepEqual(beside(), ['kubeconfig']);
    });
  }

  it('is kept, and no new token is requested, if the file is read-only', async (t) => {
    const { kubeconfig, calls, beside } = await site(t);
    chmodSync(kubeconfig, 0o400);
    await assert.rejects(renewToken({ kubeconfig }, signal), { code: 'EACCES' });
    assert.deepEqual([calls, beside()], [[], ['kubeconfig']]);
  });

  it('is kept if the API rejects the new token', async (t) => {
    const { kubeconfig, tokens, read, beside } = await site(t);
    const before = read();
    tokens.push = () => 0;
    await assert.rejects(renewToken({ kubeconfig }, signal), /401/);
    assert.equal(read(), before);
    assert.deepEqual(beside(), ['kubeconfig']);
  });

  it('is renewed by only one of the workers that share the file, even after one was killed during renewal', async (t) => {
    const { kubeconfig, calls, fresh, read, beside } = await site(t);
    const left = `${kubeconfig}.renewing`;
    writeFileSync(left, 'half');
    assert.equal((await renewToken({ kubeconfig }, signal))?.renewed, false, 'another worker holds the lock');
    assert.deepEqual(calls, []);
    utimesSync(left, 0, 0);
    const done = await Promise.all([1, 2, 3].map(() => renewToken({ kubeconfig }, signal)));
    assert.equal(done.filter((one) => one?.renewed).length, 1);
    assert.equal(calls.filter(({ path }) => path === tokenPath).length, 1);
    assert.ok(read().includes(fresh));
    assert.deepEqual(beside(), ['kubeconfig']);
  });
});

it('a worker renews tokens at startup, and logs one warning per failure without the token', async (t) => {
  const sites = {
    healthy: await site(t),
    forbidden: await site(t, { answer: () => refused(403, 'forbidden') }),
  };
  const clusters = Object.entries(sites).map(([name, { kubeconfig }]) => [
    name,
    { name, api: { kubeconfig } },
  ]);
  // No other cluster settings are read.
  const inventory = { clusters: Object.fromEntries(clusters) } as unknown as Inventory;
  const logged: string[] = [];
  const stop = new AbortController();
  const log = (_: object, text: string) => logged.push(text) === 2 && stop.abort();
  await keepTokensRenewed({ inventory, logger: { info: log, warn: log } as never, signal: stop.signal });
  assert.equal(logged[0], 'service account token renewed');
  assert.match(
    logged[1] ?? '',
    /^Could not renew the cpr service account token for forbidden: .*403.* The token expires at 20.*05-own-token\.yaml/,
  );
  assert.doesNotMatch(logged.join(), /eyJ/);
});
