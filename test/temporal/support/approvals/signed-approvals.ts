import assert from 'node:assert/strict';
import { after } from 'node:test';
import { createApproveActivities } from '../../../../activities/engine/approve/index.ts';
import type { ApprovalResponse } from '../../../../domain/approvals/approval.ts';
import type { Statement } from '../../../../domain/approvals/signed-fields.ts';
import { type Intent, statementFor } from '../../../../domain/approvals/statement.ts';
import type { Policy } from '../../../../domain/run/policy/policy.ts';
import type { RunState } from '../../../../domain/run/run.ts';
import type { Simulator } from '../../../activities/simulator/simulator.ts';
import { brokenCluster } from '../../../activities/simulator/state.ts';
import { clusterWith } from '../../../activities/support/fakes/node.ts';
import { keyRing, type KeyRing } from '../../../support/approvals/signing-keys.ts';
import { type Recovery, refusalOf } from '../recoveries.ts';
import type { Recoveries } from '../served-clusters.ts';
import { approvalsRequired, sendResponse } from './commands.ts';

/** Real keys: anna and ben are allowed, benjamin shares ben's key, eve's key is revoked, and mallory's is unknown. */
export interface Approvers {
  keys: KeyRing;
  allowedSigners: string;
  revoked: string;
}

/** Creates keys for the enclosing `describe`, and removes them after its last test. */
export function makeApprovers(): Approvers {
  const keys = keyRing();
  after(() => keys.remove());
  for (const name of ['anna', 'ben', 'eve', 'mallory']) keys.make(name);
  const allowed = [
    `anna ${keys.publicKey('anna')}`,
    `ben ${keys.publicKey('ben')}`,
    `benjamin ${keys.publicKey('ben')}`,
    `eve ${keys.publicKey('eve')}`,
  ];
  return {
    keys,
    allowedSigners: keys.write('allowed_signers', `${allowed.join('\n')}\n`),
    revoked: keys.write('revoked_keys', `${keys.publicKey('eve')}\n`),
  };
}

/** Hosts a broken cluster that requires signed approvals, verified by the real activity. */
export function hostSigned(
  recoveries: Recoveries,
  name: string,
  { allowedSigners, revoked }: Pick<Approvers, 'allowedSigners' | 'revoked'>,
  policy: Partial<Policy> = {},
): Simulator {
  const simulator = recoveries.host(
    brokenCluster(name, { approvals: 'signed', votes: approvalsRequired(2), ...policy }),
  );
  const known = { ...clusterWith('master-1'), name, approvers: { allowedSigners, revoked } };
  const real = createApproveActivities({ inventory: () => known });
  simulator.activities.verifyStatement = (input) => real.verifyStatement(input);
  return simulator;
}

export interface Signing {
  keys: KeyRing;
  by: string;
  /** The owner of the signing key, if different from `by`. */
  key?: string;
  /** Fields changed before signing, to get a valid signature on a wrong statement. */
  change?: Statement;
  /** How far the signer's clock is ahead, in milliseconds. */
  ahead?: number;
  namespace?: string;
}

export function signed(state: RunState, intent: Intent, signing: Signing): Statement {
  const { keys, by, key = by, change = {}, ahead = 0, namespace } = signing;
  const at = (ms: number) => new Date(Date.now() + ahead + ms).toISOString();
  const details = { by, reason: 'read the plan', issued: at(0), expires: at(600_000) };
  const statement = statementFor(state, intent, details);
  assert.ok(statement, `the run does not expect a ${intent.kind} message`);
  const changed = { ...statement, ...change };
  return { ...changed, signature: keys.sign(key, changed, namespace) };
}

export function signedResponse(
  state: RunState,
  signing: Signing,
  decision: ApprovalResponse['decision'] = 'approve',
): ApprovalResponse {
  return signed(state, { kind: 'vote', decision }, signing) as Statement & ApprovalResponse;
}

export async function refusedAs(
  recovery: Recovery,
  response: ApprovalResponse,
  type: string,
): Promise<string> {
  const refusal = await refusalOf(sendResponse(recovery, response));
  assert.equal(refusal.type, type, refusal.message);
  return refusal.message;
}
