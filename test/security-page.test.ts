import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { statementOf } from '../domain/approvals/statement.ts';
import { keyRing } from './support/approvals/signing-keys.ts';

const page = readFileSync(join(import.meta.dirname, '../docs/security.md'), 'utf8');
const keys = keyRing();

before(() => {
  keys.make('anna');
  keys.write('allowed_signers', `anna@example.com ${keys.publicKey('anna')}\n`);
});

after(() => keys.remove());

/** Runs the page's commands on a recorded `verifyStatement` input. */
function verify(input: object): { stdout: string; status: number | null } {
  const [, command = ''] = /^```sh\n(.*?)^```$/ms.exec(page) ?? [];
  keys.write('input.json', JSON.stringify(input, undefined, 2));
  return spawnSync('sh', ['-ec', command], { cwd: keys.directory, encoding: 'utf8' });
}

/** The documented commands need jq. */
const skip = spawnSync('jq', ['--version']).error ? 'jq is not installed' : false;

describe('docs/security.md: verifying a past approval', { skip }, () => {
  const subject = {
    kind: 'vote' as const,
    cluster: 'prod-eu-1',
    workflow: 'recovery/prod-eu-1',
    firstRun: '5b0c7d1e-0000-4000-8000-0000000000ff',
    plan: 'e'.repeat(64),
    nonce: 'n-1',
  };
  const fields = {
    by: 'anna@example.com',
    reason: 'said “go on” \\ näher \u{1f44d}\nand "that"\t',
    issued: '2026-11-22T03:05:00.000Z',
    expires: '2026-11-22T03:15:00.000Z',
  };
  const statement = statementOf(subject, { gate: 'plan-1', decision: 'approve' }, fields);
  const recorded = () => ({ cluster: 'prod-eu-1', statement, signature: keys.sign('anna', statement) });

  for (const [how, shape] of [
    ['as one object', (input: object) => input],
    ['as a list of arguments', (input: object) => [input]],
  ] as const) {
    it(`accepts a valid approval copied ${how}`, () => {
      const { stdout } = verify(shape(recorded()));
      const good = `Good "control-plane-recovery" signature for anna@example.com with ED25519 key ${keys.fingerprint('anna')}`;
      assert.equal(stdout.trim(), good);
    });
  }

  it('rejects an approval whose decision was changed', () => {
    const { status } = verify({ ...recorded(), statement: { ...statement, decision: 'reject' } });
    assert.notEqual(status, 0);
  });
});
