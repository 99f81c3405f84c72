import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { softwarePasskey } from '../../support/approvals/passkey.ts';
import { waiting } from '../support/states.ts';
import { portalToken } from '../triggers/support/serve.ts';
import { anna, bob, origin, runPath, servePage, textOf } from './serve-page.ts';

const approval = { choice: 'approve', nonce: waiting().gate?.nonce, by: 'someone' };
const line = (options: string) => `anna@example.com ${options} ${anna.publicKey}\n`;
const pages = ['/', '/clusters/lab', runPath, `${runPath}/report.md`, '/clusters/staging', '/clusters/none'];

describe('The approval page of cpr serve', () => {
  it("shows and sends nothing without a sign-in, even for open approvals and with a trigger's token", async (t) => {
    const { get, post, sent } = await servePage(t);
    for (const headers of [
      {},
      { authorization: `Bearer ${portalToken}` },
      { cookie: '__Host-cpr-session=guess' },
    ]) {
      for (const path of pages) {
        const { status, body } = await get(path, headers);
        assert.equal(status, 401, path);
        assert.match(textOf(body), /Sign in with a passkey/);
        assert.doesNotMatch(body, /master-1|staging/);
      }
      assert.equal((await post(runPath, approval, headers)).status, 401);
    }
    assert.deepEqual(sent, []);
  });

  it('shows each user only the clusters that list their passkey', async (t) => {
    const { get, post, signIn, sent } = await servePage(t);
    const [asAnna, asBob] = [await signIn(anna), await signIn(bob)];
    const listed = async (headers: object) =>
      [...String((await get('/', { ...headers })).body).matchAll(/id="cluster-(.*?)"/g)].map(
        ([, name]) => name,
      );
    assert.deepEqual([await listed(asAnna), await listed(asBob)], [['lab'], ['staging']]);
    for (const path of ['/clusters/lab', runPath, `${runPath}/report.md`, '/clusters/none'])
      assert.equal((await get(path, asBob)).status, 403, path);
    assert.equal((await post(runPath, approval, asBob)).status, 403);
    assert.deepEqual(sent, []);
  });

  it('keeps the session in a cookie that scripts and other hosts cannot use, until sign-out or for 12 hours', async (t) => {
    const { get, post, signed, signIn, clock } = await servePage(t);
    const { headers } = await post('/sign-in', await signed(anna, '/sign-in', {}));
    assert.match(headers['set-cookie']?.[0] ?? '', /^__Host-.*; Path=\/; HttpOnly; SameSite=Lax; Secure$/);
    const [first, second] = [await signIn(anna), await signIn(anna)];
    await post('/sign-out', {}, first);
    assert.deepEqual([(await get(runPath, first)).status, (await get(runPath, second)).status], [401, 200]);
    clock.now += 12 * 3_600_000;
    assert.equal((await get(runPath, second)).status, 401);
  });

  it('refuses a sign-in that is unknown, unverified, from another site, replayed, late or self-made', async (t) => {
    const { post, signed, clock } = await servePage(t);
    const refusal = async (body: object) => {
      const { status, headers, body: sentence } = await post('/sign-in', body);
      assert.deepEqual([status, headers['set-cookie']], [403, undefined]);
      return String(sentence);
    };
    assert.match(
      await refusal(await signed(softwarePasskey(origin), '/sign-in', {})),
      /not in an allowed-signers/,
    );
    for (const how of [{ flags: 0x01 }, { origin: 'https://wiki.cpr.example.com' }])
      await refusal(await signed(anna, '/sign-in', {}, {}, how));
    const [used, late] = [await signed(anna, '/sign-in', {}), await signed(anna, '/sign-in', {})];
    assert.equal((await post('/sign-in', used)).status, 200);
    assert.match(await refusal(used), /already used/);
    assert.match(await refusal({ ...late, text: `sign-in ${clock.now} a b` }), /expired/);
    clock.now += 5 * 60_000;
    assert.match(await refusal(late), /expired/);
  });

  const changes: [string, file: string, text: string, mode?: number][] = [
    ['revoked', 'revoked', `${anna.publicKey}\n`],
    ['removed', 'approvers', `bob@example.com ${bob.publicKey}\n`],
    ['commented out', 'approvers', `# ${line('')}`],
    ['expired', 'approvers', line('valid-before="20200101"')],
    ['limited to another purpose', 'approvers', line('namespaces="git"')],
    ['listed under a pattern', 'approvers', `*@example.com ${anna.publicKey}\n`],
    ['in a file that others can write', 'approvers', line(''), 0o666],
    ['beside an unreadable revocation list', 'revoked', 'not a key\n'],
  ];
  for (const [how, file, text, mode] of changes)
    it(`locks out a passkey at once when it is ${how}`, async (t) => {
      const { files, get, post, signed, signIn, sent } = await servePage(t);
      const session = await signIn(anna);
      assert.equal((await get(runPath, session)).status, 200);
      files.write(file, text, mode);
      assert.deepEqual([(await get(runPath, session)).status, (await get('/', session)).status], [403, 401]);
      assert.equal((await post(runPath, approval, session)).status, 403);
      assert.equal((await post('/sign-in', await signed(anna, '/sign-in', {}))).status, 403);
      assert.deepEqual(sent, []);
    });

  it('enrolls only a name that cannot change the meaning of its line', async (t) => {
    const { post } = await servePage(t);
    for (const name of ['', '*', 'anna,bob', 'anna cert-authority', 'anna\nbob', '"anna"', '#anna', '!anna'])
      assert.equal((await post('/enroll', { name })).status, 400, name);
    const { body } = await post('/enroll', { name: "o'brien+ops@example.com" });
    assert.equal(body.create.rp.id, 'cpr.example.com');
    assert.equal((await post('/enroll', { name: 'anna', attestation: 'AAAA' })).status, 400);
  });
});

describe('Even without a sign-in, on loopback,', () => {
  it('the page answers only under its own name', async (t) => {
    const { get, post, sent } = await servePage(t, { localUser: 'oncall' });
    for (const host of ['rebound.example.org', 'cpr.example.com:444', 'cpr.example.com.example.org']) {
      assert.equal((await get(runPath, { host })).status, 421, host);
      assert.equal((await post(runPath, approval, { host })).status, 421, host);
    }
    assert.equal((await get(runPath, { host: 'CPR.example.com:443' })).status, 200);
    assert.deepEqual(sent, []);
  });

  it('the page accepts a decision only from itself, and never from a link', async (t) => {
    const { ask, get, post, sent } = await servePage(t, { localUser: 'oncall' });
    const foreign = [
      { origin: 'https://example.org' },
      { origin: 'https://cpr.example.com:444' },
      { origin: 'null' },
      { 'sec-fetch-site': 'same-site' },
      { 'content-type': 'text/plain' },
    ];
    for (const headers of foreign) assert.equal((await post(runPath, approval, headers)).status, 403);
    const withoutOrigin = { host: 'cpr.example.com', 'content-type': 'application/json' };
    assert.equal((await ask('POST', runPath, { body: approval, headers: withoutOrigin })).status, 403);
    await get(`${runPath}?choice=approve&nonce=${approval.nonce}&by=someone`);
    assert.deepEqual(sent, []);
    assert.equal((await post(runPath, approval)).status, 200);
  });

  it('every response has the Content Security Policy', async (t) => {
    const { ask, get } = await servePage(t, { localUser: 'oncall' });
    const responses = await Promise.all([
      ...['/', runPath, '/enroll', '/assets/page.js', '/assets/other.js', '/clusters/%ff'].map((path) =>
        get(path),
      ),
      ask('POST', '/sign-in', { body: '{' }),
    ]);
    assert.deepEqual(
      responses.map(({ status }) => status),
      [200, 200, 200, 200, 404, 400, 400],
    );
    for (const { headers } of responses) {
      const policy = String(headers['content-security-policy']);
      assert.match(policy, /^default-src 'none'; script-src 'self';.*frame-ancestors 'none'/);
      assert.doesNotMatch(policy, /unsafe|\*/);
    }
  });
});
