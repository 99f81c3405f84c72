import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  asProposal,
  type ClosedRecovery,
  dampingReason,
  dampingReasonBeforePlan,
} from '../../../domain/run/policy/damping.ts';
import { digestOf } from '../../../lib/digest.ts';
import { decide } from '../../support/decisions.ts';
import { incidentOn } from '../../support/observations.ts';

const at = (hour: number, minute = 0) => new Date(Date.UTC(2026, 10, 22, hour, minute)).toISOString();
const closedAt = at(1);
const policy = { dampingMs: 4 * 3_600_000 };
const digest = 'ab'.repeat(32);
const other = 'cd'.repeat(32);
const runbook = 'KubeletAuthRecovery';

function closed(status: ClosedRecovery['status'], change: Partial<ClosedRecovery> = {}): ClosedRecovery {
  return { runbook, status, closedAt, digest, ...change };
}

/** A run that closed before it had a plan. */
function planless(status: ClosedRecovery['status']): ClosedRecovery {
  return { runbook, status, closedAt };
}

const table: [string, ClosedRecovery[], { now?: string; damped: boolean }][] = [
  ['was rejected minutes ago', [closed('rejected')], { damped: true }],
  ['was aborted minutes ago', [closed('aborted')], { damped: true }],
  ['expired minutes ago', [closed('expired')], { damped: true }],
  ['was refused with the same plan', [closed('refused')], { damped: true }],
  ['was terminated and its plan is unknown', [planless('failed')], { damped: true }],
  ['was terminated with the same plan', [closed('failed')], { damped: true }],
  ['was terminated with a different plan', [closed('failed', { digest: other })], { damped: false }],
  ['was rejected with different evidence', [closed('rejected', { digest: other })], { damped: false }],
  ['was rejected hours ago', [closed('rejected')], { now: at(9), damped: false }],
  ['recovered the node, which then failed again', [closed('healed')], { damped: false }],
  ['found that the fault was gone', [closed('resolved')], { damped: false }],
  ['was a dry run', [closed('dry-run')], { damped: false }],
  ['was superseded, which is not a decision on its plan', [closed('superseded')], { damped: false }],
  ['was refused before there was a plan', [planless('refused')], { damped: false }],
  [
    'was refused because of an inventory setting that has since changed',
    [closed('refused', { reason: 'ApprovalsNotConfigured' })],
    { damped: false },
  ],
  [
    'was refused although a person had approved it',
    [closed('refused', { approved: true })],
    { damped: false },
  ],
  ['was aborted after an approval', [closed('aborted', { approved: true })], { damped: true }],
  ['does not exist', [], { damped: false }],
  [
    'was a dry run, and the one before was rejected',
    [closed('dry-run', { closedAt: at(1, 3) }), closed('rejected')],
    { damped: true },
  ],
  [
    'was superseded, and the one before was rejected',
    [closed('superseded'), closed('rejected')],
    { damped: true },
  ],
  [
    'was refused for a transient reason, and the one before was rejected',
    [planless('refused'), closed('rejected')],
    { damped: true },
  ],
  [
    'was rejected with different evidence, and the one before with the same evidence',
    [closed('rejected', { digest: other }), closed('rejected')],
    { damped: true },
  ],
  [
    'recovered the node, and the one before was rejected',
    [closed('healed'), closed('rejected')],
    { damped: false },
  ],
  [
    'was a dry run, and the one before was rejected hours ago',
    [closed('dry-run', { closedAt: at(8) }), closed('rejected')],
    { now: at(9), damped: false },
  ],
  [
    'belonged to another runbook and was terminated',
    [{ ...planless('failed'), runbook: 'Cleanup' }],
    { damped: false },
  ],
];

describe('a repeated recovery', () => {
  for (const [what, runs, { now = at(1, 5), damped }] of table) {
    it(`is ${damped ? 'suppressed' : 'proposed'} when the last one ${what}`, () => {
      assert.equal(dampingReason(runs, { runbook, digest }, policy, now) !== undefined, damped);
    });
  }

  it('is suppressed until a stated time', () => {
    const why = dampingReason([closed('rejected')], { runbook, digest }, policy, at(1, 5));
    assert.match(why ?? '', /before 2026-11-22T05:00:00/);
    const expired = dampingReason([closed('expired')], { runbook, digest }, policy, at(1, 5));
    assert.match(expired ?? '', /^The same recovery expired without approval at /);
  });
});

describe('a recovery that must wait before it can make its plan', () => {
  const cases: [ClosedRecovery['status'][], damped: boolean][] = [
    [['rejected'], true],
    [['expired'], true],
    [['failed'], true],
    [['dry-run', 'superseded', 'aborted'], true],
    [['refused'], false],
    [['healed', 'rejected'], false],
    [[], false],
  ];
  for (const [statuses, damped] of cases) {
    it(`is ${damped ? 'not ' : ''}started again when earlier runs ended as: ${statuses.join(', ') || 'none'}`, () => {
      const runs = statuses.map((status) => closed(status));
      assert.equal(dampingReasonBeforePlan(runs, runbook, policy, at(1, 5)) !== undefined, damped);
      assert.equal(dampingReasonBeforePlan(runs, 'EtcdRecovery', policy, at(1, 5)), undefined);
      assert.equal(dampingReasonBeforePlan(runs, runbook, policy, at(9)), undefined);
    });
  }
});

it('two runs with the same changes make the same proposal, although their directories differ', () => {
  const plans = ['0b1c2d3e4f50', 'a1b2c3d4e5f6'].map((runId) => {
    const verdict = decide(incidentOn('master-1'), { runId });
    assert.ok(verdict.kind === 'proceed', verdict.because);
    return verdict.plan;
  });
  const [first, second] = plans.map((plan) => digestOf(asProposal(plan)));
  assert.notEqual(digestOf(plans[0]), digestOf(plans[1]));
  assert.equal(first, second);
});
