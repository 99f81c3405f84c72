import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { stringify } from 'yaml';
import { checkCredential } from '../../../activities/access/api.ts';
import { checkApprovers } from '../../../activities/access/approvers.ts';
import { checkNotifiers } from '../../../activities/access/index.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { throwawayKey } from '../../../lib/ssh-throwaway-key.ts';
import { certificate, token } from '../support/certificates.ts';
import { clusterWith } from '../support/fakes/node.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-people-'));
after(() => rmSync(directory, { recursive: true }));

function write(name: string, text: string): string {
  const file = join(directory, name);
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

const key = throwawayKey().publicKey;

describe('checkApprovers', () => {
  const policy = { ...defaultPolicy, approvals: 'signed' as const };
  const signers = (lines: string) => checkSigned(write('allowed_signers', lines));
  async function checkSigned(allowedSigners: string) {
    const checks = await checkApprovers(
      { policy, approvers: { allowedSigners } },
      AbortSignal.timeout(30_000),
    );
    return checks.find(({ name }) => name === 'approvers');
  }

  const cases: [what: string, lines: string, state: string, expected: RegExp][] = [
    [
      'the names of one key as one person',
      `anna,anna@work ${key}\nben ${throwawayKey().publicKey}\n`,
      'good',
      /2 people/,
    ],
    [
      'one person, and warns that break-glass needs two',
      `anna ${key}\n`,
      'warning',
      /1 person, but .*breakGlass` requires 2/,
    ],
    [
      'no people for a wildcard pattern',
      `*@example.com ${key}\n`,
      'wrong',
      /0 people, but .*reversible` requires 1/,
    ],
    [
      'a CA as any number of people',
      `*@example.com cert-authority ${key}\n`,
      'good',
      /certificate from your CA/,
    ],
  ];
  for (const [what, lines, state, expected] of cases) {
    it(`counts ${what}`, async () => {
      const found = await signers(lines);
      assert.equal(found?.state, state);
      assert.match(found?.sentence ?? '', expected);
    });
  }

  it('fails if the file is world-writable or missing', async () => {
    const file = write('open', `anna ${key}\n`);
    chmodSync(file, 0o666);
    assert.match(
      (await checkSigned(file))?.sentence ?? '',
      /Signed approvals cannot be verified: .*world-writable/,
    );
    assert.equal((await checkSigned(join(directory, 'none')))?.state, 'wrong');
  });

  it('works when ssh-keygen is installed but ssh is not', async (t) => {
    const bin = mkdtempSync(join(directory, 'bin-'));
    const keygen = execFileSync('sh', ['-c', 'command -v ssh-keygen'], { encoding: 'utf8' }).trim();
    symlinkSync(keygen, join(bin, 'ssh-keygen'));
    const { PATH } = process.env;
    process.env['PATH'] = bin;
    t.after(() => (process.env['PATH'] = PATH));
    const allowedSigners = write('allowed_signers', `anna ${key}\n`);
    const checks = await checkApprovers(
      { policy, approvers: { allowedSigners } },
      AbortSignal.timeout(30_000),
    );
    assert.deepEqual(
      checks.map(({ name, state }) => [name, state]),
      [
        ['signatures', 'good'],
        ['approvers', 'warning'],
      ],
    );
  });

  it('warns about an OpenSSH that is older than the minimum', async (t) => {
    const { PATH } = process.env;
    t.after(() => (process.env['PATH'] = PATH));
    const approvers = { allowedSigners: write('allowed_signers', `anna ${key}\n`) };
    for (const [version, state] of Object.entries({
      '8.3p1': 'warning',
      '8.4p1': 'good',
      '10.0p2': 'good',
    })) {
      // The version is remembered for each PATH.
      mkdirSync(join(directory, version));
      process.env['PATH'] = `${join(directory, version)}:${PATH}`;
      chmodSync(write(`${version}/ssh`, `#!/bin/sh\necho OpenSSH_${version} >&2\n`), 0o700);
      assert.equal((await checkApprovers({ policy, approvers }, t.signal))[0]?.state, state, version);
    }
  });

  it('warns if the policy allows no changes', async () => {
    const [found] = await checkApprovers({ policy: defaultPolicy }, AbortSignal.timeout(30_000));
    assert.equal(found?.state, 'warning');
  });
});

function checkUser(user: object) {
  const kubeconfig = {
    clusters: [{ name: 'c', cluster: { server: 'https://api.test:6443' } }],
    users: [{ name: 'u', user }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  return checkCredential(clusterWith('master-1', write('kubeconfig', stringify(kubeconfig))));
}

/** A service account token, issued and expiring this many hours from now. */
function tokenOf(from: number, until: number) {
  const at = Math.floor(Date.now() / 1000);
  return {
    token: token({
      sub: 'system:serviceaccount:control-plane-recovery:cpr',
      iat: at + from * 3600,
      exp: at + until * 3600,
    }),
  };
}

describe("the expiry of the worker's credential", () => {
  const cases: [what: string, user: object, state: string | undefined][] = [
    ['a new token', tokenOf(0, 24), 'good'],
    ['a token that is not being renewed', tokenOf(-20, 4), 'warning'],
    ['an expired token', tokenOf(-25, -1), 'wrong'],
    ['an exec credential', { exec: { command: 'x', apiVersion: 'v1' } }, undefined],
  ];
  for (const [what, user, state] of cases)
    it(`classifies ${what}`, async () => assert.equal((await checkUser(user))[0]?.state, state));

  it('reports an expired client certificate', async () => {
    const { pem, key: secret } = await certificate('CN=cpr', { notAfter: new Date(Date.now() - 60_000) });
    const [found] = await checkUser({
      'client-certificate-data': Buffer.from(pem).toString('base64'),
      'client-key-data': Buffer.from(secret).toString('base64'),
    });
    assert.match(found?.sentence ?? '', /client certificate expired at/);
  });
});

function checkWebhook(text: string) {
  return checkNotifiers({ notify: ['oncall'] }, { oncall: { kind: 'slack', file: write('webhook', text) } });
}

describe('checkNotifiers', () => {
  it('passes with a webhook URL, and does not show the URL', async () => {
    const found = await checkWebhook('https://hooks.test/T0/secret\n');
    assert.deepEqual(found, [{ name: 'notifiers', state: 'good', sentence: 'Notifiers: oncall' }]);
  });

  it('fails if the file contains anything else', async () => {
    const [found] = await checkWebhook('T0/secret');
    assert.deepEqual([found?.name, found?.state], ['notifier/oncall', 'wrong']);
    assert.doesNotMatch(JSON.stringify(found), /T0/);
  });
});
