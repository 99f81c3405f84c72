import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { cpr, unusedGateway } from '../support/console.ts';
import { acceptingRun } from '../support/runs.ts';
import { acting, activePause, approvalRequest, digest, waiting } from '../support/states.ts';

describe('cpr approve', () => {
  it('shows each irreversible step in full, and approves once the cluster name is typed', async () => {
    const { gateway, votes } = acceptingRun(waiting());
    const { code, out, err } = await cpr("approve lab --reason 'checked with anna'", gateway, {
      answers: ['lab'],
    });
    assert.equal(code, 0);
    assert.match(err, /, plan 3f9a0b12c4d5\n/);
    assert.match(
      err,
      /Irreversible:\n !  3 {2}Approve the single CSR [^]* Pending → Approved\n +verification: the certificate is/,
    );
    assert.match(err, /To approve as anna@bastion, type the cluster name: /);
    assert.match(out, /Approved: 1 of 1/);
    assert.deepEqual(votes, [
      {
        gate: 'plan-1',
        nonce: approvalRequest().nonce,
        decision: 'approve',
        by: 'anna@bastion',
        reason: 'checked with anna',
        kind: 'vote',
        cluster: 'lab',
        workflow: 'recovery/lab',
        firstRun: approvalRequest().subject.firstRun,
        plan: digest,
        issued: '2026-11-22T03:05:00.000Z',
        expires: '2026-11-22T03:15:00.000Z',
      },
    ]);
  });

  it('says that recoveries are paused, and `cpr status` then exits with 6', async () => {
    const pause = {
      ...unusedGateway().pauses,
      read: async () => ({ state: 'on', brake: activePause }) as const,
    };
    const { out } = await cpr(`approve lab --digest ${digest}`, {
      ...acceptingRun(waiting()).gateway,
      pauses: pause,
    });
    assert.match(out, /Approved[^]*Paused by [^]*cpr resume lab/);
    assert.equal((await cpr('status lab', { ...acceptingRun(acting()).gateway, pauses: pause })).code, 6);
  });

  for (const answer of ['', 'y', 'yes', 'prod-eu-1', 'LAB']) {
    it(`sends nothing when '${answer}' is typed instead of the name`, async () => {
      const { gateway, votes } = acceptingRun(waiting());
      const { code, err } = await cpr('approve lab', gateway, { answers: [answer] });
      assert.equal(code, 2);
      assert.match(err, /Not confirmed\. Nothing was sent/);
      assert.deepEqual(votes, []);
    });
  }

  it('asks only for y/N if every step is reversible', async () => {
    for (const [answer, code] of [
      ['y', 0],
      ['n', 2],
      ['', 2],
    ] as const) {
      const { gateway, votes } = acceptingRun(reversible());
      const ran = await cpr('approve lab', gateway, { answers: [answer] });
      assert.equal(ran.code, code);
      assert.equal(votes.length, code === 0 ? 1 : 0);
    }
  });

  it('shows the --digest command instead of prompting when there is no terminal', async () => {
    const { gateway, votes } = acceptingRun(waiting());
    const { code, err } = await cpr('approve lab', gateway);
    assert.equal(code, 2);
    assert.match(err, /cpr approve lab --digest 3f9a0b12c4d5/);
    assert.deepEqual(votes, []);
  });

  it('approves the plan that matches --digest without prompting', async () => {
    const { gateway, votes } = acceptingRun(waiting());
    const { code } = await cpr('approve lab --digest 3F9A0B12C4D5', gateway);
    assert.equal(code, 0);
    assert.equal(votes.length, 1);
  });

  for (const flags of ['--wait --timeout 1s', '--timeout 1s'])
    it(`approves, and then stops following with ${flags}`, async () => {
      const { gateway, votes } = acceptingRun(waiting());
      const { err } = await cpr(`approve lab --digest ${digest} ${flags}`, gateway);
      assert.match(err, /--timeout expired[^]*The recovery continues/);
      assert.equal(votes.length, 1);
    });

  it('refuses a plan that does not match --digest', async () => {
    const { gateway, votes } = acceptingRun(waiting());
    const { code, err } = await cpr('approve lab --digest 3f9a0b12c4d6 -o json', gateway);
    assert.equal(code, 5);
    assert.equal(JSON.parse(err).error.code, 'DigestDiffers');
    assert.deepEqual(votes, []);
  });

  for (const quoted of ['3f9a', '3f9a0b12c4d', 'latest-plan-x', '3f9a0b12c4d5g']) {
    it(`does not accept '${quoted}' as a digest`, async () => {
      const { gateway, votes } = acceptingRun(waiting());
      const { code } = await cpr(`approve lab --digest ${quoted}`, gateway);
      assert.equal(code, 2);
      assert.deepEqual(votes, []);
    });
  }

  it('prints the approval and the response as JSON', async () => {
    const { gateway } = acceptingRun(waiting());
    const { out } = await cpr('approve lab --digest 3f9a0b12c4d5 -o json', gateway);
    const printed = JSON.parse(out) as { vote: ApprovalResponse; answer: { have: number } };
    assert.equal(printed.vote.decision, 'approve');
    assert.equal(printed.answer.have, 1);
  });
});

describe('cpr reject', () => {
  it('sends the rejection with its reason', async () => {
    const { gateway, votes } = acceptingRun(waiting());
    const { code } = await cpr("reject lab --reason 'node is being replaced' --by eva", gateway);
    assert.equal(code, 0);
    assert.equal(votes[0]?.decision, 'reject');
    assert.equal(votes[0]?.by, 'eva');
    assert.equal(votes[0]?.reason, 'node is being replaced');
  });
});

function reversible(): RunState {
  const state = waiting();
  const { plan } = state;
  if (!plan) throw new Error('the fixture has no plan');
  return { ...state, plan: { ...plan, steps: plan.steps.filter((step) => step.risk === 'reversible') } };
}
