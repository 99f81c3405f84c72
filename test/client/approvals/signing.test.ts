import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { verifySignature } from '../../../activities/engine/approve/verify.ts';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { pasteable } from '../../../domain/approvals/input.ts';
import type { Statement } from '../../../domain/approvals/signed-fields.ts';
import { statementOf } from '../../../domain/approvals/statement.ts';
import type { ResolveStep, RunState } from '../../../domain/run/run.ts';
import { keyRing, startAgent } from '../../support/approvals/signing-keys.ts';
import { type CommandResult, type ConsoleOptions, cpr } from '../support/console.ts';
import { acceptingRun, runThrough } from '../support/runs.ts';
import { approvalRequest, blocked, waiting } from '../support/states.ts';

const keys = keyRing();
const anna = 'anna@example.com';
const digest12 = '3f9a0b12c4d5';

before(() => {
  keys.make('anna');
  keys.make('bob');
  keys.write('allowed', `${anna} ${keys.publicKey('anna')}\nb1,b2 ${keys.publicKey('bob')}\n`);
});

after(() => keys.remove());

const allowedSigners = new Map([['lab', keys.path('allowed')]]);

function signed(state: RunState): RunState {
  const open: RunState = { ...state, approvals: 'signed' };
  return state.gate ? { ...open, gate: { ...state.gate, mode: 'signed' } } : open;
}

function runSigned(line: string, state: RunState, options: ConsoleOptions = {}) {
  const { gateway, sent } = acceptingRun(signed(state));
  const env = { CPR_USER: '', CPR_SIGNING_KEY: keys.path('anna'), SSH_AUTH_SOCK: '', ...options.env };
  return cpr(line, gateway, { allowedSigners, ...options, env }).then((ran) => ({ ...ran, sent }));
}

/** Verifies a sent or printed statement as the worker does. */
function verifyAsWorker(message: object) {
  const { signature = '', ...statement } = { ...message } as Record<string, string>;
  const approvers = { allowedSigners: keys.path('allowed') };
  return verifySignature(approvers, { cluster: 'lab', statement, signature }, new AbortController().signal);
}

async function assertSignedBy(message: object | undefined, name = anna): Promise<void> {
  assert.ok(message, 'nothing was sent');
  const verdict = await verifyAsWorker(message);
  assert.ok(verdict.valid, JSON.stringify(verdict));
  assert.equal(verdict.proof.principal, name);
}

describe('signed approvals', () => {
  it('cpr approve shows every field, signs after confirmation, and sends a valid signature', async () => {
    const { code, err, sent } = await runSigned("approve lab --reason 'read it'", waiting(), {
      answers: ['lab'],
    });
    assert.equal(code, 0, err);
    const [response] = sent;
    await assertSignedBy(response);
    for (const value of Object.values({ ...response, signature: anna }))
      assert.ok(err.includes(value), value);
  });

  it('signs nothing until the plan is confirmed', async () => {
    const { code, err, sent } = await runSigned('approve lab', waiting(), { answers: ['prod-eu-1'] });
    assert.equal(code, 2);
    assert.doesNotMatch(err, /Signing "/);
    assert.deepEqual(sent, []);
  });

  it('a script can approve with --digest', async () => {
    const { sent } = await runSigned(`approve lab --digest ${digest12}`, waiting());
    await assertSignedBy(sent[0]);
  });

  it('signs with a key that only ssh-agent holds', async () => {
    const agent = startAgent(keys.path('agent'));
    try {
      keys.addTo(agent.env, 'anna');
      const env = { ...agent.env, CPR_USER: '', CPR_SIGNING_KEY: '' };
      const { sent, err } = await runSigned(`approve lab --digest ${digest12}`, waiting(), { env });
      assert.equal(sent.length, 1, err);
      await assertSignedBy(sent[0]);
      keys.addTo(agent.env, 'bob');
      const two = await runSigned(`approve lab --by ${anna} --digest ${digest12}`, waiting(), { env });
      assert.equal(two.code, 2);
      assert.match(two.err, /ssh-agent has 2 keys: anna, bob/);
    } finally {
      agent.stop();
    }
  });

  for (const [line, state, decided] of [
    ["reject lab --reason 'not now'", waiting, { decision: 'reject' }],
    ["withdraw lab --reason 'it is back'", waiting, { decision: 'withdraw' }],
    ["abort lab --reason 'wrong cluster'", waiting, { kind: 'abort' }],
    ["resolve lab skip --reason 'fixed manually'", blocked, { action: 'skip', stepId: 'restart' }],
    ["resolve lab abort --reason 'is being replaced'", blocked, { action: 'abort', stepId: 'restart' }],
  ] as const) {
    it(`\`cpr ${line}\` is signed`, async () => {
      const { sent, code, err } = await runSigned(line, state());
      assert.equal(code, 0, err);
      await assertSignedBy(sent[0]);
      assert.partialDeepStrictEqual(sent[0], decided);
    });
  }

  it('retrying a step needs no signature', async () => {
    const { sent, code } = await runSigned("resolve lab retry --reason 'disk is free'", blocked());
    assert.equal(code, 0);
    assert.deepEqual((sent[0] as ResolveStep).signature, undefined);
  });

  it('takes the name from the allowed-signers file, unless the key has several names', async () => {
    const env = { CPR_USER: '', CPR_SIGNING_KEY: keys.path('bob') };
    const { code, err } = await runSigned(`approve lab --digest ${digest12}`, waiting(), { env });
    assert.equal(code, 2);
    assert.match(err, /b1 and b2/);
    const named = await runSigned(`approve lab --by b2 --digest ${digest12}`, waiting(), { env });
    await assertSignedBy(named.sent[0], 'b2');
  });

  it('a signature expires after the time set with --expires', async () => {
    const { sent } = await runSigned(`approve lab --digest ${digest12} --expires 2h`, waiting());
    assert.equal(sent[0]?.expires, '2026-11-22T05:05:00.000Z');
  });
});

describe('signing errors suggest a fix for', () => {
  it('no key', async () => {
    const { code, err } = await runSigned(`approve lab --by x --digest ${digest12}`, waiting(), {
      env: { CPR_SIGNING_KEY: '' },
    });
    assert.equal(code, 2);
    assert.match(err, /ssh-agent has no\s+keys[^]*--key/);
  });

  it('no key, before the approver is asked anything', async () => {
    const { code, err } = await runSigned('approve lab', waiting(), {
      env: { CPR_SIGNING_KEY: '' },
      answers: ['lab', anna],
    });
    assert.equal(code, 2);
    assert.match(err, /^Error: .*ssh-agent has no\s+keys/);
  });

  it('a missing key', async () => {
    const { code, err } = await runSigned(
      `approve lab --by x --key /nowhere/key --digest ${digest12}`,
      waiting(),
    );
    assert.equal(code, 2);
    assert.match(err, /\/nowhere\/key does not exist/);
  });

  it('a key with a passphrase, without a terminal', async () => {
    keys.keygen('-q', '-t', 'ed25519', '-N', 'secret words', '-f', keys.path('locked'));
    const line = `approve lab --by x --key ${keys.path('locked')} --digest ${digest12}`;
    const { code, err, sent } = await runSigned(line, waiting());
    assert.equal(code, 1);
    assert.match(err, /ssh-keygen failed[^]*ssh-add/);
    assert.deepEqual(sent, []);
  });

  it('--key on a cluster without signed approvals', async () => {
    const { code, err } = await cpr(`approve lab --key k --digest ${digest12}`, runThrough(waiting()));
    assert.equal(code, 2);
    assert.match(err, /--key has no\s+effect/);
  });
});

const blanks = { by: '<your name>', reason: '<why>', issued: '<now>', expires: '<until>' };
/** The JSON from the run's page, with placeholders for the fields that the approver fills in. */
function copied(more: Statement = {}): Statement {
  const statement = statementOf(approvalRequest().subject, { gate: 'plan-1', decision: 'approve' }, blanks);
  return { ...statement, signature: '<…>', ...more };
}

function fromPage(
  statement: object,
  options: ConsoleOptions = {},
  line = 'approve lab --reason ok --print',
): Promise<CommandResult> {
  const file = keys.write('copied.json', pasteable({ ...statement }));
  const env = { CPR_USER: '', CPR_SIGNING_KEY: keys.path('anna'), SSH_AUTH_SOCK: '' };
  return cpr(`${line} --from ${file}`, {}, { allowedSigners, env, ...options });
}

describe('cpr approve --print', () => {
  it('sends nothing and prints exactly the JSON to paste', async () => {
    const { code, out, sent } = await runSigned(`approve lab --digest ${digest12} --print`, waiting());
    assert.equal(code, 0);
    assert.deepEqual(sent, []);
    await assertSignedBy(JSON.parse(out) as object);
  });

  it('--from gives an approval the default reason, and prints one field per line', async () => {
    const { out, err } = await fromPage(
      { ...copied(), reason: '<why>' },
      { answers: ['lab'] },
      'approve lab --print',
    );
    assert.match(out, new RegExp(`^  "reason": "read and approved plan ${digest12}",$`, 'm'), err);
  });

  it('--from signs JSON copied from the Web UI, without Temporal', async () => {
    const { code, out, err } = await fromPage(copied(), { answers: ['lab'] });
    assert.equal(code, 0, err);
    await assertSignedBy(JSON.parse(out) as object);
    assert.match(err, /plan +3f9a0b12c4d5/);
  });

  it('--from accepts non-breaking spaces and UTF-16, and reports curly quotes', async () => {
    const spaced = JSON.stringify(copied(), undefined, 1).replaceAll('\n ', '\n\u00A0');
    const env = { CPR_USER: '', CPR_SIGNING_KEY: keys.path('anna'), SSH_AUTH_SOCK: '' };
    const sign = (content: string | Buffer) =>
      cpr(
        `approve lab --reason ok --print --from ${keys.write('copied.json', content)}`,
        {},
        { allowedSigners, env, answers: ['lab'] },
      );
    for (const content of [spaced, Buffer.from(`\uFEFF${spaced}`, 'utf16le')]) {
      const { out, err } = await sign(content);
      assert.notEqual(out, '', err);
      await assertSignedBy(JSON.parse(out) as object);
    }
    assert.match((await sign(spaced.replaceAll('"', '”'))).err, /contains curly quotes/);
  });

  it('--from signs a rejection too', async () => {
    const { out } = await fromPage(copied(), {}, 'reject lab --reason no --print');
    const response = JSON.parse(out) as ApprovalResponse;
    assert.equal(response.decision, 'reject');
    await assertSignedBy(response);
  });

  it('--from signs nothing when the wrong cluster name is typed', async () => {
    const { code, out } = await fromPage(copied(), { answers: ['prod-eu-1'] });
    assert.equal(code, 2);
    assert.equal(out, '');
  });

  const { plan: _, ...planless } = copied();
  for (const [what, statement, expected] of [
    ['is for another cluster', copied({ cluster: 'prod-eu-1' }), /cluster "prod-eu-1"/],
    ['is for another workflow', copied({ workflow: 'recovery/prod-eu-1' }), /"recovery\/prod-eu-1"/],
    ['is of another kind', copied({ kind: 'abort' }), /kind "abort"/],
    ['has an unknown field', copied({ alsoDo: 'wipe' }), /field "alsoDo"/],
    ['has no plan', planless, /non-string plan/],
    ['has an invalid digest', copied({ plan: 'the good one' }), /valid digest/],
    ['has invisible characters', copied({ gate: 'plan-\u202e1' }), /invisible characters in gate/],
    ['needs no signature', { gate: 'plan-1', nonce: 'n', decision: 'approve' }, /has no "kind"/],
  ] as const) {
    it(`--from refuses JSON that ${what}`, async () => {
      const { code, out, err } = await fromPage(statement, { answers: ['lab'] });
      assert.equal(code, 2);
      assert.equal(out, '');
      assert.match(err, expected);
      assert.match(err, /Nothing was signed/);
    });
  }

  it('--from requires --digest without a terminal', async () => {
    const without = await fromPage(copied());
    assert.equal(without.code, 2);
    assert.match(without.err, /--digest 3f9a0b12c4d5/);
    const other = await fromPage(copied(), {}, `approve lab --reason ok --print --digest ${'a'.repeat(12)}`);
    assert.equal(other.code, 5);
    const { out } = await fromPage(copied(), {}, `approve lab --reason ok --print --digest ${digest12}`);
    await assertSignedBy(JSON.parse(out) as object);
  });
});
