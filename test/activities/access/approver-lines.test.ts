import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { after, describe, it } from 'node:test';
import pLimit from 'p-limit';
import { checkApprovers } from '../../../activities/access/approvers.ts';
import type { Approvers } from '../../../activities/connections/cluster.ts';
import { verifySignature } from '../../../activities/engine/approve/verify.ts';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { throwawayKey } from '../../../lib/ssh-throwaway-key.ts';
import { softwarePasskey } from '../../support/approvals/passkey.ts';
import { keyRing } from '../../support/approvals/signing-keys.ts';

const ring = keyRing();
after(() => ring.remove());
for (const name of ['anna', 'ben', 'carl', 'ca']) ring.make(name);
ring.keygen('-q', '-s', 'ca', '-I', 'anna', '-n', 'anna', 'anna.pub');
const [anna = '', ben = '', carl = '', ca = ''] = ['anna', 'ben', 'carl', 'ca'].map((name) =>
  ring.publicKey(name),
);
const page = 'https://cpr.example.com';
const passkey = softwarePasskey(page);

// Only `by` matters to the verification of a signature.
const statement = { by: 'anna' } as Statement;
const signatures = [
  ring.sign('anna', statement),
  ring.sign('anna-cert.pub', statement),
  passkey.sign(statement),
];
const policy = { ...defaultPolicy, approvals: 'signed' as const };
const { signal } = new AbortController();

const day = (offset: number) =>
  new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10).replaceAll('-', '');

function krl(name: string): Buffer {
  ring.keygen('-q', '-k', '-f', `${name}.krl`, `${name}.pub`);
  return readFileSync(ring.path(`${name}.krl`));
}

function files(signers: string | Buffer, revoked?: string | Buffer): Approvers {
  const allowedSigners = ring.write('allowed_signers', signers);
  return revoked === undefined
    ? { allowedSigners }
    : { allowedSigners, revoked: ring.write('revoked', revoked) };
}

async function doctor(approvers: Approvers) {
  return (await checkApprovers({ policy, approvers }, signal)).slice(1);
}

async function states(lines: string[]) {
  return (await doctor(files(lines.join('\n')))).map(({ name, state }) => `${name} ${state}`);
}

async function canApprove(approvers: Approvers): Promise<boolean> {
  const verdicts = await Promise.all(
    signatures.map((signature) =>
      verifySignature(approvers, { cluster: 'c', statement: { ...statement }, signature }, signal, [page]),
    ),
  );
  return verdicts.some(({ valid }) => valid);
}

describe('cpr doctor agrees with a real approval', () => {
  const cases: [
    what: string,
    signers: string | Buffer,
    works: boolean,
    says?: RegExp | undefined,
    revoked?: string | Buffer,
  ][] = [
    ['a plain line', `anna ${anna}`, true],
    ['quoted names, tabs and upper case', ` "anna,Anna B"\tNAMESPACES="git,control-*"\t${anna}`, true],
    ['a BOM and CRLF', `\uFEFFanna ${anna}\r\n\r\n# Team\r\n`, true],
    ['UTF-16', Buffer.from(`\uFEFFanna ${anna}\r\n`, 'utf16le'), true],
    ['a pasted .pub file', `# Team\n\n${anna}`, false, /Line 3 of .*allowed_signers has no name/],
    ['options without a name', `namespaces="control-plane-recovery" ${anna}`, false, /no name/],
    ['a name without a key', 'anna', false, /no public key/],
    ['a name with a space', `anna b ${anna}`, false, /refused by ssh-keygen/],
    ['an unclosed quote in the name', `"anna ${anna}`, false, /refused by ssh-keygen/],
    ['a negated name', `anna,!anna ${anna}`, false, /its own name/],
    ['a pattern', `a* ${anna}`, false, /pattern instead/],
    ['a date with dashes', `anna valid-before="2027-12-31" ${anna}`, false, /YYYYMMDD/],
    ['typographic quotes', `anna namespaces=“control-plane-recovery” ${anna}`, false, /typographic/],
    ['an unknown option', `anna no-touch-required ${anna}`, false, /unknown key option/],
    ['an expired key', `anna valid-before="${day(-2)}" ${anna}`, false, /has expired/],
    [
      'a future key',
      `anna valid-after="${day(3)}",valid-before="${day(90)}" ${anna}`,
      false,
      /not valid yet/,
    ],
    ['a key with 28 days left', `anna valid-before="${day(28)}" ${anna}`, true, /expires within 30 days/],
    ['a key with 33 days left', `anna valid-before="${day(33)}" ${anna}`, true],
    ['a renewed key', `anna valid-before="${day(-2)}" ${anna}\nanna ${anna}`, true, /Line 1 .* expired/],
    ['a truncated key', `anna ${anna.slice(0, 60)}`, false, /truncated/],
    ['the wrong key type', `anna ${anna.replace('ssh-ed25519', 'ssh-rsa')}`, false, /corrupt/],
    ['another namespace', `anna namespaces="git" ${anna}`, false, /does not allow approvals/],
    ['a read-only line', `anna namespaces="control-plane-recovery-read" ${anna}`, false],
    ['a passkey', `anna ${passkey.publicKey}`, true],
    ['a truncated passkey', `anna ${passkey.publicKey.slice(0, -8)}`, false, /truncated/],
    ['a CA', `* cert-authority ${ca}`, true],
    ['a CA with a negation', `a*,!admin cert-authority ${ca}`, true],
    ['an expired CA', `* cert-authority,valid-before="${day(-2)}" ${ca}`, false, /has expired/],
    ['an expiring CA', `* cert-authority,valid-before="${day(9)}" ${ca}`, true, /expires within/],
    ['a malformed CA', `* cert-authority namespaces="*" ${ca}`, false, /Line 1 /],
    ['a malformed line of someone else', `ben oops ${ben}\nanna ${anna}`, true, /Line 1 /],
    ['a key in a text list', `anna ${anna}`, false, /approvers.revoked/, `# Lost\r\n${ben}\r\n${anna}\r\n`],
    ['a key in a KRL', `anna ${anna}`, false, /approvers.revoked/, krl('anna')],
    ['a CA in a text list', `* cert-authority ${ca}`, false, /approvers.revoked/, ca],
    ['a CA in a KRL', `* cert-authority ${ca}`, false, /approvers.revoked/, krl('ca')],
    ['another key in a text list', `anna ${anna}`, true, undefined, ben],
    ['another key in a KRL', `anna ${passkey.publicKey}`, true, undefined, krl('ben')],
    ['a malformed text list', `anna ${anna}`, false, /revoked has .* on line 2/, `${ben}\ncarl ${carl}\n`],
    ['a truncated KRL', `anna ${anna}`, false, /not a valid revocation list/, krl('ben').subarray(0, 30)],
  ];
  for (const [what, signers, works, says, revoked] of cases)
    it(`about ${what}`, async () => {
      const approvers = files(signers, revoked);
      const checks = await doctor(approvers);
      assert.equal(await canApprove(approvers), works);
      assert.equal(
        checks.some(({ state }) => state === 'wrong'),
        !works,
      );
      if (says) assert.match(JSON.stringify(checks), says);
      else assert.equal(checks.length, 1);
    });

  // Lines are judged one by one, which is correct only while ssh-keygen reads past a malformed line.
  for (const above of [`anna oops ${ben}`, `* cert-authority,oops ${ca}`, 'anna ssh-ed25519 AAAAC3'])
    it(`about a line below "${above.slice(0, 21)}"`, async () => {
      const approvers = files(`${above}\nanna ${anna}\n`);
      const names = (await doctor(approvers)).map(({ name }) => name);
      assert.deepEqual(names, ['approvers', 'approvers/1']);
      assert.ok(await canApprove(approvers));
    });
});

describe('the checks of an allowed-signers file', () => {
  it('report a bad line as an error only if too few people remain', async () => {
    assert.deepEqual(await states([anna, `ben ${ben}`, `carl ${carl}`]), [
      'approvers good',
      'approvers/1 warning',
    ]);
    assert.deepEqual(await states([anna]), ['approvers wrong', 'approvers/1 wrong']);
  });

  it('count names that share a key, and keys that share a name, as one person', async () => {
    const [total, shared] = await doctor(files(`anna ${anna}\nben ${ben}\nben ${anna}\nben ${carl}`));
    assert.match(total?.sentence ?? '', /1 person/);
    assert.match(shared?.sentence ?? '', /Line 3 .* same key as line 1/);
  });

  it('count the names of a CA that has no pattern', async () => {
    const [total] = await doctor(files(`anna,ben cert-authority ${ca}`));
    assert.equal(total?.sentence, 'Approvers: 2 people');
  });

  it('list only the numbers after 20 problems', async () => {
    const checks = await doctor(files(`${anna}\n`.repeat(22)));
    assert.match(checks.at(-1)?.sentence ?? '', /: lines 21, 22$/);
  });

  it('run ssh-keygen a few times for 200 lines and 1,000 clusters', async (t) => {
    const real = execFileSync('sh', ['-c', 'command -v ssh-keygen'], { encoding: 'utf8' }).trim();
    mkdirSync(ring.path('bin'));
    ring.write('bin/ssh-keygen', `#!/bin/sh\necho >> '${ring.path('calls')}'\nexec '${real}' "$@"\n`, 0o700);
    const { PATH } = process.env;
    process.env['PATH'] = `${ring.path('bin')}:${PATH}`;
    t.after(() => (process.env['PATH'] = PATH));
    // Shared results must not expire on a slow machine.
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const lines = Array.from({ length: 200 }, (_, index) => `p${index} ${throwawayKey().publicKey}`);
    const approvers = files(lines.join('\n'), krl('ben'));
    const found = await pLimit(16).map(Array.from({ length: 1000 }), () => doctor(approvers));
    assert.deepEqual(
      new Set(found.flat().map(({ sentence }) => sentence)),
      new Set(['Approvers: 200 people']),
    );
    assert.ok(readFileSync(ring.path('calls')).length < 10);
  });
});
