import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import type { Approvers } from '../../../../activities/connections/cluster.ts';
import { createApproveActivities } from '../../../../activities/engine/approve/index.ts';
import type { SignatureVerdict, Statement } from '../../../../domain/approvals/signed-fields.ts';
import { keyRing } from '../../../support/approvals/signing-keys.ts';
import { clusterWith } from '../../support/fakes/node.ts';

/** Helpers to sign statements and verify them as the worker does. */

export const keys = keyRing();

before(() => {
  keys.make('anna');
  keys.make('bob', 'ecdsa');
  keys.make('carl', 'rsa');
  keys.make('ca');
});

after(() => keys.remove());

export function approval(by = 'anna@example.com', more: Statement = {}): Statement {
  return { kind: 'vote', cluster: 'lab', decision: 'approve', by, reason: 'read “it” – näher', ...more };
}

export function verify(
  approvers: Approvers | undefined,
  statement: Statement,
  signature: string,
): Promise<SignatureVerdict> {
  const known = { ...clusterWith('master-1'), ...(approvers ? { approvers } : {}) };
  const activities = createApproveActivities({ inventory: () => known });
  return new MockActivityEnvironment().run(() =>
    activities.verifyStatement({ cluster: 'lab', statement, signature }),
  );
}

/** Writes an allowed-signers file with these lines. */
export function allow(...lines: string[]): Approvers {
  return { allowedSigners: keys.write('allowed', `${lines.join('\n')}\n`) };
}

export const anna = () => `anna@example.com ${keys.publicKey('anna')}\n`;
export const annaAllowed = () => allow(anna().trim());

export function refusedAs(verdict: SignatureVerdict, reason: string, sentence: RegExp): void {
  assert.ok(!verdict.valid, 'the signature should be refused');
  assert.equal(verdict.refused, reason);
  assert.match(verdict.sentence, sentence);
  assert.ok(!verdict.sentence.includes(keys.directory), 'the message must not contain a host path');
}
