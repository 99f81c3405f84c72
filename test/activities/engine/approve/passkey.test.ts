import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { namesIn } from '../../../../activities/engine/approve/allowed-signers.ts';
import { readPasskeys } from '../../../../activities/engine/approve/passkey-owners.ts';
import { verifySignature } from '../../../../activities/engine/approve/verify.ts';
import { type Circumstances, softwarePasskey } from '../../../support/approvals/passkey.ts';
import { allow, approval, keys, refusedAs } from './signed-statements.ts';

const page = 'https://cpr.example.com:8443';
const passkey = softwarePasskey(page);
const listed = () => allow(`anna@example.com namespaces="control-plane-recovery" ${passkey.publicKey}`);

function verify(signature: string, approvers = listed(), pages = [page]) {
  const input = { cluster: 'lab', statement: approval(), signature };
  return verifySignature(approvers, input, new AbortController().signal, pages);
}

describe("A passkey's signature", () => {
  it('counts, whatever the lengths of its two integers', async () => {
    // A DER signature has 70 to 72 bytes, depending on the sign bits of r and s.
    const byLength = new Map<number, string>();
    while (byLength.size < 3) {
      const signature = passkey.sign(approval());
      byLength.set(Buffer.from(signature.replaceAll(/-----.*-----/g, ''), 'base64').length, signature);
    }
    for (const signature of byLength.values()) {
      const verdict = await verify(signature);
      assert.equal(verdict.valid && verdict.proof.principal, 'anna@example.com');
    }
  });

  const refused: [string, Circumstances, RegExp][] = [
    ['without a touch', { flags: 0x04 }, /was not touched/],
    ['without user verification', { flags: 0x01 }, /did not verify its user/],
    [
      'on another port',
      { origin: 'https://cpr.example.com:9443' },
      /used on "https:\/\/cpr.example.com:9443"/,
    ],
    ['on a subdomain', { origin: 'https://wiki.cpr.example.com:8443' }, /not the approvalPage.url/],
    ['in a frame of another site', { crossOrigin: true }, /in a frame/],
  ];
  for (const [how, circumstances, sentence] of refused)
    it(`is refused if it was made ${how}`, async () => {
      refusedAs(await verify(passkey.sign(approval(), circumstances)), 'BadSignature', sentence);
    });

  it('is refused if the worker knows of no approval page', async () => {
    refusedAs(await verify(passkey.sign(approval()), listed(), []), 'BadSignature', /approvalPage.url/);
  });

  it('is refused for another statement', async () => {
    const signature = passkey.sign(approval('anna@example.com', { decision: 'reject' }));
    refusedAs(await verify(signature), 'BadSignature', /these fields/);
  });

  it('is refused if the key is unknown or revoked', async () => {
    refusedAs(
      await verify(softwarePasskey(page).sign(approval())),
      'UnknownKey',
      /not in the allowed-signers/,
    );
    const revoked = keys.write('revoked-passkeys', `${passkey.publicKey}\n`);
    refusedAs(await verify(passkey.sign(approval()), { ...listed(), revoked }), 'RevokedKey', /is revoked/);
  });
});

describe('The worker, the page and cpr doctor agree on who may decide:', () => {
  const cases: [options: string, role: 'approver' | 'reader' | 'nobody'][] = [
    ['', 'approver'],
    ['namespaces="control-plane-recovery"', 'approver'],
    ['namespaces="control-plane-recovery-read,control-plane-recovery"', 'approver'],
    ['namespaces="control-plane-recovery-read,control-?lane-*"', 'approver'],
    ['namespaces="control-plane-recovery-read"', 'reader'],
    ['valid-after="20200101",NameSpaces="git,control-plane-recovery-read"', 'reader'],
    ['namespaces="*,!control-plane-recovery,control-plane-recovery-read"', 'reader'],
    ['namespaces="git"', 'nobody'],
    ['namespaces="control.plane.recovery"', 'nobody'],
  ];
  for (const [options, role] of cases)
    it(`${options || 'no options'}: ${role}`, async () => {
      // What follows the key is a comment.
      const line = `anna@example.com ${options} ${passkey.publicKey} namespaces="control-plane-recovery-read"`;
      const verdict = await verify(passkey.sign(approval()), allow(line));
      if (role === 'approver') assert.ok(verdict.valid);
      else refusedAs(verdict, 'UnknownKey', /is read-only/);
      assert.deepEqual(namesIn(line), verdict.valid ? ['anna@example.com'] : []);
      const list = await readPasskeys(allow(line), 'cpr.example.com');
      assert.ok('passkeys' in list);
      assert.deepEqual(
        list.passkeys.map(({ mayDecide }) => mayDecide),
        role === 'nobody' ? [] : [verdict.valid],
      );
    });
});
