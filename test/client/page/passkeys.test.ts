import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { verifySignature } from '../../../activities/engine/approve/verify.ts';
import { intents } from '../../../client/page/choices.ts';
import { type Circumstances, softwarePasskey } from '../../support/approvals/passkey.ts';
import { acting, blocked, waiting } from '../support/states.ts';
import { anna, origin, runPath, servePage, textOf } from './serve-page.ts';

type Serializers = Record<string, NonNullable<Circumstances['serialize']>>;

const compatible: Serializers = {
  'the standard form': JSON.stringify,
  'no crossOrigin': (data) => JSON.stringify({ ...data, crossOrigin: undefined }),
  'escaped slashes and more fields': (data) =>
    JSON.stringify({ ...data, androidPackageName: 'com.android.chrome' }).replaceAll('/', '\\/'),
  'Unicode escapes': (data) => JSON.stringify(data).replaceAll('/', '\\u002f'),
};

const incompatible: Serializers = {
  'sorted keys': (data) => JSON.stringify(data, Object.keys(data).toSorted()),
  spaces: (data) => JSON.stringify(data, null, 1),
  'a padded challenge': (data) => JSON.stringify(data).replace('","origin', '=","origin'),
};

const enrollment = { name: 'anna@example.com', attestation: anna.attestation };

describe('A passkey client that writes', () => {
  for (const [form, serialize] of Object.entries(compatible))
    it(`${form} can enroll, sign in and sign for the worker`, async (t) => {
      const { files, post, signed } = await servePage(t);
      const { body } = await post('/enroll', await signed(anna, '/enroll', enrollment, {}, { serialize }));
      assert.equal(body.line, `anna@example.com namespaces="control-plane-recovery" ${anna.publicKey}`);
      const approvers = { allowedSigners: files.write('approvers', body.line) };
      assert.equal(
        (await post('/sign-in', await signed(anna, '/sign-in', {}, {}, { serialize }))).status,
        200,
      );
      const statement = { by: enrollment.name };
      for (const usedOn of [origin, `${origin}:444`]) {
        const signature = anna.sign(statement, { serialize, origin: usedOn });
        const { valid } = await verifySignature(
          approvers,
          { cluster: 'lab', statement, signature },
          t.signal,
          [origin],
        );
        assert.equal(valid, usedOn === origin);
      }
    });

  for (const [form, serialize] of Object.entries(incompatible))
    it(`${form} is called incompatible, not unknown or revoked`, async (t) => {
      const { post, signed } = await servePage(t);
      for (const [path, fields] of Object.entries({ '/enroll': enrollment, '/sign-in': {} })) {
        const { status, body } = await post(path, await signed(anna, path, fields, {}, { serialize }));
        assert.equal(status, 400);
        assert.match(body, /not compatible/);
      }
    });
});

describe('Enrolling', () => {
  it('fails if another passkey signs the test, or the user is not verified', async (t) => {
    const { post, signed } = await servePage(t);
    for (const attempt of [
      await signed(softwarePasskey(origin), '/enroll', enrollment),
      await signed(anna, '/enroll', enrollment, {}, { flags: 0x01 }),
    ])
      assert.match((await post('/enroll', attempt)).body, /^The test failed/);
  });

  it('gives a reader a line that allows a sign-in, until it expires or is revoked', async (t) => {
    const { files, post, signed } = await servePage(t);
    const { body } = await post('/enroll', await signed(anna, '/enroll', { ...enrollment, role: 'reader' }));
    const line = `anna@example.com namespaces="control-plane-recovery-read" ${anna.publicKey}`;
    assert.equal(body.line, line);
    const signInWith = async (text: string) => {
      files.write('approvers', text);
      return (await post('/sign-in', await signed(anna, '/sign-in', {}))).status;
    };
    assert.equal(await signInWith(line), 200);
    assert.equal(await signInWith(line.replace(' ', ' valid-before="20200101",')), 403);
    files.write('revoked', anna.publicKey);
    assert.equal(await signInWith(line), 403);
  });
});

describe('A reader', () => {
  const reader = `anna@example.com namespaces="control-plane-recovery-read" ${anna.publicKey}\n`;

  for (const state of [waiting(), acting(), blocked()])
    it(`sees a run that is ${state.phase}, but can send nothing, even unsigned`, async (t) => {
      const { files, get, post, signIn, sent } = await servePage(t, { state });
      files.write('approvers', reader);
      const session = await signIn(anna);
      for (const path of ['/', runPath]) assert.equal((await get(path, session)).status, 200, path);
      assert.doesNotMatch((await get(runPath, session)).body, /name="choice"/);
      assert.equal((await get('/clusters/staging', session)).status, 403);
      for (const choice of Object.keys(intents))
        assert.match((await post(runPath, { choice }, session)).body, /read-only access/, choice);
      assert.deepEqual(sent, []);
    });

  it('gains and loses the right to decide as soon as the file changes', async (t) => {
    const { files, get, signIn } = await servePage(t);
    const session = await signIn(anna);
    const isReadOnlyWith = async (lines: string) => {
      files.write('approvers', lines);
      return textOf((await get(runPath, session)).body).includes('read-only access');
    };
    assert.equal(await isReadOnlyWith(reader), true);
    assert.equal(await isReadOnlyWith(`${reader}anna@example.com ${anna.publicKey}`), false);
    assert.equal(
      await isReadOnlyWith(`${reader}anna@example.com valid-before="20200101" ${anna.publicKey}`),
      true,
    );
  });
});
