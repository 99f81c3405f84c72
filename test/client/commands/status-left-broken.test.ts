import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsPerson } from '../../../client/commands/status/health.ts';
import { exitCodes } from '../../../client/exit-codes.ts';
import type { OutcomeStatus } from '../../../domain/run/run.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import { cpr } from '../support/console.ts';
import { practiceCheck, withChecks } from '../support/practice-check.ts';
import { run } from '../support/runs.ts';
import { ended } from '../support/states.ts';

const down = await practiceCheck('etcd-quorum-lost');
const healthy = await practiceCheck(undefined);
const statusOf = (outcome: OutcomeStatus, look: HealthCheckResult) => ({
  cluster: 'lab',
  brake: { state: 'off' } as const,
  run,
  state: ended(outcome),
  look,
});

test('a cluster that is still down needs action after every ending without a repair', () => {
  for (const outcome of ['rejected', 'expired', 'aborted', 'refused', 'terminated'] as const)
    assert.deepEqual(
      [needsPerson(statusOf(outcome, down)), needsPerson(statusOf(outcome, healthy))],
      [true, false],
      outcome,
    );
});

test('cpr status exits with 3 after a rejection, and gives one next step', async () => {
  const closed = { ...run, status: 'COMPLETED' };
  const state = ended('rejected');
  state.outcome!.handOver = 'Run "cpr recover lab".';
  const result = async () => ({ state, outcome: state.outcome!, report: '' });
  const { code, out } = await cpr('status lab', {
    ...withChecks(down),
    newestRun: async () => closed,
    result,
  });
  assert.deepEqual([code, out.match(/^Next /gm)?.length], [exitCodes.findings, 1]);
});
