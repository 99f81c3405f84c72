import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { certificateSteps, pageAuthority } from '../../../../client/setup/host/certificates.ts';
import { needsChange } from '../../../../client/setup/step.ts';
import { run } from '../../../../lib/process.ts';
import { applyAll, directoryFor, withoutOwners } from './support.ts';

const ca = withoutOwners(pageAuthority('cpr.example.com'));
const ALL = ['page-ca.pem', 'page-ca.crt', 'page.pem'];

async function issued(t: TestContext, authority = ca) {
  const directory = directoryFor(t);
  const file = (name: string) => join(directory, name);
  await applyAll(await certificateSteps(directory, authority, 0));
  const since = new X509Certificate(await readFile(file('page.pem'))).validFromDate.getTime();
  const plan = (day = 0, wanted = ca) => certificateSteps(directory, wanted, since + day * 86_400_000);
  return {
    file,
    plan,
    due: async (day = 0, wanted = ca) =>
      (await plan(day, wanted)).filter(needsChange).map(({ what }) => basename(what)),
    verify: () =>
      run([
        'openssl',
        'verify',
        '-x509_strict',
        '-purpose',
        'sslserver',
        '-CAfile',
        file('page-ca.crt'),
        file('page.pem'),
      ]),
  };
}

describe("the installer's certificates", { skip: process.platform !== 'linux' && 'requires Linux' }, () => {
  it('are due 60 days before they expire, or when the host name changes', async (t) => {
    const { due } = await issued(t);
    assert.deepEqual(await due(304), []);
    assert.deepEqual(await due(306), ['page.pem']);
    assert.deepEqual(await due(400), ['page.pem']);
    assert.deepEqual(await due(3600), ALL);
    assert.deepEqual(await due(0, pageAuthority('other.example.com')), ALL);
  });

  it('are completed after an interrupted change of the CA', async (t) => {
    const { file, plan, due, verify } = await issued(t);
    await rm(file('page-ca.pem'));
    await applyAll((await plan()).slice(0, 1));
    assert.deepEqual(await due(), ['page-ca.crt', 'page.pem']);
    await applyAll(await plan());
    assert.equal((await verify()).stderr, '');
    assert.doesNotMatch(await readFile(file('page-ca.crt'), 'utf8'), /PRIVATE/);
  });

  it('are replaced if damaged', async (t) => {
    const { file, due } = await issued(t);
    await rm(file('page.pem'));
    await writeFile(file('page.pem'), '-----BEGIN');
    assert.deepEqual(await due(), ['page.pem']);
  });

  it('include a page CA that cannot vouch for other sites', async (t) => {
    const { verify } = await issued(t, {
      ...ca,
      issues: [{ name: 'page', host: 'mail.example.com', extensions: [] }],
    });
    assert.match((await verify()).stderr, /permitted subtree violation/);
  });
});
