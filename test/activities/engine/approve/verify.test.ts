import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, it } from 'node:test';
import canonicalize from 'canonicalize';
import type { Approvers } from '../../../../activities/connections/cluster.ts';
import { softwareSecurityKey } from '../../../support/approvals/security-key.ts';
import { allow, anna, annaAllowed, approval, keys, refusedAs, verify } from './signed-statements.ts';

describe('a valid signature', () => {
  for (const name of ['anna', 'bob', 'carl']) {
    it(`is accepted for each key type: ${name}`, async () => {
      const approvers = allow('# approvers', '', `someone,${name}@example.com ${keys.publicKey(name)}`);
      const statement = approval(`${name}@example.com`);
      const verdict = await verify(approvers, statement, keys.sign(name, statement));
      const signer = { principal: `${name}@example.com`, key: keys.fingerprint(name) };
      assert.deepEqual(verdict, { valid: true, proof: signer });
    });
  }

  it('is accepted from an SSH agent, without a private key on disk', async () => {
    const statement = approval();
    const verdict = await verify(annaAllowed(), statement, keys.signWithAgent('anna', statement));
    assert.ok(verdict.valid);
  });

  it('is accepted from a hardware key', async () => {
    const key = softwareSecurityKey();
    const signature = key.sign(canonicalize(approval()) ?? '');
    const verdict = await verify(allow(`anna@example.com ${key.publicKey}`), approval(), signature);
    assert.ok(verdict.valid);
    assert.match(verdict.proof.key, /^SHA256:/);
  });

  it('is accepted with a certificate for that person from a listed CA', async () => {
    keys.keygen('-q', '-s', 'ca', '-I', 'anna-1', '-n', 'anna@example.com', '-V', '+1h', 'anna.pub');
    const approvers = allow(
      `*@example.com cert-authority,namespaces="control-plane-recovery" ${keys.publicKey('ca')}`,
    );
    const verdict = await verify(approvers, approval(), keys.sign('anna-cert.pub', approval()));
    assert.deepEqual(verdict, {
      valid: true,
      proof: { principal: 'anna@example.com', key: keys.fingerprint('anna') },
    });
    const other = approval('bob@example.com');
    refusedAs(
      await verify(approvers, other, keys.sign('anna-cert.pub', other)),
      'WrongSigner',
      /anna@example.com/,
    );
  });

  it('is accepted if the allowed-signers file has a BOM, CRLF, non-breaking spaces or UTF-16', async () => {
    const line = `\uFEFF# approvers\r\nanna@example.com\u00A0${keys.publicKey('anna')}\r\n`;
    for (const saved of [line, Buffer.from(line, 'utf16le')]) {
      const approvers = { allowedSigners: keys.write('saved', saved) };
      assert.ok((await verify(approvers, approval(), keys.sign('anna', approval()))).valid);
    }
  });

  it('leaves nothing behind in the temporary directory', async () => {
    const earlier = readdirSync(tmpdir());
    await verify(annaAllowed(), approval(), keys.sign('anna', approval()));
    const left = readdirSync(tmpdir()).filter(
      (name) => name.startsWith('cpr-verify-') && !earlier.includes(name),
    );
    assert.deepEqual(left, []);
  });
});

describe('BadSignature', () => {
  it('when the hardware key was not touched', async () => {
    const key = softwareSecurityKey();
    const signature = key.sign(canonicalize(approval()) ?? '', false);
    const verdict = await verify(allow(`anna@example.com ${key.publicKey}`), approval(), signature);
    refusedAs(verdict, 'BadSignature', /was not touched/);
  });

  it('when a field was altered after signing', async () => {
    const signature = keys.sign('anna', approval());
    const verdict = await verify(annaAllowed(), approval(undefined, { decision: 'reject' }), signature);
    refusedAs(verdict, 'BadSignature', /these fields/);
  });

  it('when a field was added after signing', async () => {
    const verdict = await verify(
      annaAllowed(),
      { ...approval(), expires: '2030-01-01T00:00:00Z' },
      keys.sign('anna', approval()),
    );
    refusedAs(verdict, 'BadSignature', /these fields/);
  });

  it('when the signature is for a different namespace', async () => {
    const verdict = await verify(annaAllowed(), approval(), keys.sign('anna', approval(), 'git'));
    refusedAs(verdict, 'BadSignature', /-n control-plane-recovery/);
  });

  const damaged: [string, (valid: string) => string][] = [
    ['is empty', () => ''],
    ['is not a signature', () => 'approved, Anna'],
    ['lost its last line', (valid) => valid.trim().split('\n').slice(0, -1).join('\n')],
    ['lost a line in the middle', (valid) => valid.split('\n').toSpliced(2, 1).join('\n')],
    ['is a mebibyte long', (valid) => valid.replace('\n', `\n${'A'.repeat(1024 * 1024)}\n`)],
    ['contains a NUL', (valid) => valid.replace('U1NIU0', 'U1\u0000IU0')],
  ];
  for (const [what, damage] of damaged) {
    it(`when it ${what}`, async () => {
      const verdict = await verify(annaAllowed(), approval(), damage(keys.sign('anna', approval())));
      refusedAs(verdict, 'BadSignature', /signature/);
    });
  }
});

describe('UnknownKey', () => {
  const lines: [string, () => string, RegExp][] = [
    [
      'is not in the file',
      () => `anna@example.com ${keys.publicKey('bob')}`,
      /is not in the allowed-signers file of lab/,
    ],
    [
      'has expired',
      () => `anna@example.com valid-before="20200101" ${keys.publicKey('anna')}`,
      /line 1: key has expired/,
    ],
    [
      'is not valid yet',
      () => `anna@example.com valid-after="20990101" ${keys.publicKey('anna')}`,
      /line 1: key is not yet valid/,
    ],
    [
      'is for a different namespace',
      () => `anna@example.com namespaces="git" ${keys.publicKey('anna')}`,
      /signature namespace/,
    ],
  ];
  for (const [what, line, sentence] of lines) {
    it(`when the key ${what}`, async () => {
      refusedAs(
        await verify(allow(line()), approval(), keys.sign('anna', approval())),
        'UnknownKey',
        sentence,
      );
    });
  }

  it('as soon as the file is replaced by one without the key', async () => {
    const signature = keys.sign('anna', approval());
    assert.ok((await verify(annaAllowed(), approval(), signature)).valid);
    refusedAs(
      await verify(allow(`x ${keys.publicKey('bob')}`), approval(), signature),
      'UnknownKey',
      /not in the/,
    );
  });
});

describe('WrongSigner', () => {
  it('when the key belongs to someone else', async () => {
    const approvers = allow(
      `anna@example.com ${keys.publicKey('anna')}`,
      `bob@example.com ${keys.publicKey('bob')}`,
    );
    const verdict = await verify(approvers, approval(), keys.sign('bob', approval()));
    refusedAs(verdict, 'WrongSigner', /belongs to "bob@example.com", not to "anna@example.com"/);
  });

  for (const by of [
    'Anna@example.com',
    'anna@example.com ',
    'anna@example',
    '*',
    'anna@example.com,bob@example.com',
  ]) {
    it(`when the name is not exactly the one in the file: '${by}'`, async () => {
      refusedAs(
        await verify(annaAllowed(), approval(by), keys.sign('anna', approval(by))),
        'WrongSigner',
        /not to/,
      );
    });
  }

  it('when the key is listed for a pattern, which would let one person approve under any name', async () => {
    const approvers = allow(`*@example.com ${keys.publicKey('anna')}`);
    refusedAs(await verify(approvers, approval(), keys.sign('anna', approval())), 'WrongSigner', /a pattern/);
  });

  for (const by of ['', 'anna\n', 'an\u0000na', 'x'.repeat(1000)]) {
    it(`when the name is invalid: ${JSON.stringify(by.slice(0, 10))}`, async () => {
      refusedAs(await verify(annaAllowed(), approval(by), 'unused'), 'WrongSigner', /has no valid signer/);
    });
  }
});

describe('RevokedKey', () => {
  it('when the key is in a plain list of revoked keys or in an ssh-keygen revocation list', async () => {
    const signature = keys.sign('anna', approval());
    keys.keygen('-q', '-k', '-f', 'krl', 'anna.pub');
    const plain = keys.write(
      'plain',
      `# left in June\n${keys.publicKey('bob')}\n${keys.publicKey('anna')}\n`,
    );
    for (const revoked of [keys.path('krl'), plain]) {
      const verdict = await verify({ ...annaAllowed(), revoked }, approval(), signature);
      refusedAs(verdict, 'RevokedKey', /is revoked/);
    }
  });

  it('does not apply to a key that is not in the list', async () => {
    const revoked = keys.write('plain', keys.publicKey('bob'));
    assert.ok((await verify({ ...annaAllowed(), revoked }, approval(), keys.sign('anna', approval()))).valid);
  });
});

describe('SignersUnusable', () => {
  const states: [string, () => Approvers | undefined, RegExp][] = [
    ['the inventory sets no file', () => undefined, /approvers.allowedSigners for lab/],
    ['the file is missing', () => ({ allowedSigners: keys.path('nowhere') }), /cannot be read: no such file/],
    ['the file is empty', () => ({ allowedSigners: keys.write('a', '') }), /lists no approvers/],
    [
      'the file contains only comments',
      () => ({ allowedSigners: keys.write('a', `# ${anna()}\n  \n`) }),
      /lists no approvers/,
    ],
    ['the file is a directory', () => ({ allowedSigners: keys.directory }), /is a directory/],
    ['the file is a device', () => ({ allowedSigners: '/dev/null' }), /regular file/],
    [
      'the file is world-writable',
      () => ({ allowedSigners: keys.write('a', anna(), 0o646) }),
      /world-writable.*chmod go-w/,
    ],
    [
      'the file is group-writable',
      () => ({ allowedSigners: keys.write('a', anna(), 0o664) }),
      /group-writable.*chmod go-w/,
    ],
    [
      'the file is too large',
      () => ({ allowedSigners: keys.write('a', anna().repeat(20_000)) }),
      /is larger than/,
    ],
    [
      "the signer's line is malformed",
      () => allow(`anna@example.com ssh-ed25519 AAAA`),
      /malformed: line 1: invalid key/,
    ],
    [
      'the list of revoked keys is missing',
      () => ({ ...annaAllowed(), revoked: keys.path('nowhere') }),
      /revoked-keys file of lab .* no such file/,
    ],
    [
      'the list of revoked keys is malformed',
      () => ({ ...annaAllowed(), revoked: keys.write('r', 'bob left\n') }),
      /neither .*revocation list/,
    ],
  ];
  for (const [what, approvers, sentence] of states) {
    it(`when ${what}`, async () => {
      const verdict = await verify(approvers(), approval(), keys.sign('anna', approval()));
      refusedAs(verdict, 'SignersUnusable', sentence);
      assert.match(verdict.valid ? '' : verdict.sentence, /No signature/);
    });
  }

  it('when the worker’s host has no ssh-keygen', async () => {
    const signature = keys.sign('anna', approval());
    const approvers = annaAllowed();
    const { PATH } = process.env;
    process.env['PATH'] = keys.directory;
    try {
      refusedAs(
        await verify(approvers, approval(), signature),
        'SignersUnusable',
        /ssh-keygen is not installed; install OpenSSH/,
      );
    } finally {
      process.env['PATH'] = PATH;
    }
  });

  it("does not apply to an error in another signer's line", async () => {
    const approvers = allow('bob@example.com ssh-ed25519 AAAA', anna().trim());
    assert.ok((await verify(approvers, approval(), keys.sign('anna', approval()))).valid);
  });
});
