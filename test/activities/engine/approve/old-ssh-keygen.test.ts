import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { describe, it } from 'node:test';
import { signatureCheckFault } from '../../../../activities/engine/approve/ssh-keygen.ts';
import { allow, annaAllowed, approval, keys, refusedAs, verify } from './signed-statements.ts';

const { signal } = new AbortController();

/** Runs `work` with a fake ssh-keygen that imitates an older release. */
async function withKeygen<T>(script: string, work: () => Promise<T>): Promise<T> {
  const directory = keys.path('old-bin');
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/ssh-keygen`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const { PATH } = process.env;
  process.env['PATH'] = `${directory}${delimiter}${PATH}`;
  try {
    return await work();
  } finally {
    process.env['PATH'] = PATH;
  }
}

/** OpenSSH 8.0, as in RHEL 8. */
const withoutSignatures = `cat >/dev/null; echo 'unknown option -- Y
usage: ssh-keygen [-q] [-b bits]' >&2; exit 1`;

/** OpenSSH 8.2 to 8.6, which rejects the valid-before option. */
const withoutTimes = `for last; do :; done; cat >/dev/null
case "$*" in
*check-novalidate*) echo 'Good "control-plane-recovery" signature with ED25519 key SHA256:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA' ;;
*) echo '/tmp/proving:1: bad options: unknown key option' >&2; exit 255 ;;
esac`;

describe('a worker with an old ssh-keygen', () => {
  it('reports the old version instead of a bad signature', async () => {
    const signature = keys.sign('anna', approval());
    const verdict = await withKeygen(withoutSignatures, () => verify(annaAllowed(), approval(), signature));
    refusedAs(verdict, 'SignersUnusable', /too old.*OpenSSH 8\.4/);
  });

  it('reports the old version at startup, and reports nothing for a current version', async () => {
    assert.match(
      (await withKeygen(withoutSignatures, () => signatureCheckFault(signal))) ?? '',
      /is too old/,
    );
    assert.equal(await signatureCheckFault(signal), undefined);
  });

  it('refuses a line with valid-before, and names the required version', async () => {
    const approvers = allow(`anna@example.com valid-before="20991231" ${keys.publicKey('anna')}`);
    const signature = keys.sign('anna', approval());
    const verdict = await withKeygen(withoutTimes, () => verify(approvers, approval(), signature));
    refusedAs(verdict, 'SignersUnusable', /line 1: .*valid-before .*OpenSSH 8\.7/);
  });
});
