import { AsyncLocalStorage as NodeStorage } from 'node:async_hooks';
import type { TestContext } from 'node:test';
import { AsyncLocalStorage, log } from '@temporalio/workflow';
import { RootCancellationScope } from '@temporalio/workflow/lib/cancellation-scope';
import { setActivator } from '@temporalio/workflow/lib/global-attributes';
import { openRun } from '../../workflows/engine/run.ts';
import { approvalRequest, recorded } from '../support/approvals/approvals.ts';

// Outside its sandbox, the SDK uses an empty class in place of Node's.
const scopes = new NodeStorage();
Object.assign(AsyncLocalStorage.prototype, {
  getStore: () => scopes.getStore(),
  run: (scope: unknown, work: () => unknown) => scopes.run(scope, work),
});

type Activities = Record<string, () => unknown>;

/**
 * An approved run outside Temporal, so that a test can put an abort or a reset between any two statements. With a real
 * server, an earlier check would catch it first. Timers fire at once, and recoveries are not paused unless `readBrake`
 * says so.
 */
export function approvedRun(t: TestContext, activities: Activities = {}) {
  const blockedConditions = new Map<number, { fn: () => boolean; resolve: () => void }>();
  const schedule = async ({ activityType }: { activityType: string }) => {
    setImmediate(() => blockedConditions.forEach(({ fn, resolve }) => fn() && resolve()));
    const all: Activities = { readBrake: () => ({ state: 'off' }), ...activities };
    return all[activityType]!();
  };
  const outbound = [
    { scheduleActivity: schedule, scheduleLocalActivity: schedule, startTimer: async () => {} },
  ];
  const activator = {
    info: {
      workflowId: 'recovery/lab',
      firstExecutionRunId: 'first',
      historyLength: 0,
      historySize: 0,
      unsafe: {},
    },
    interceptors: { outbound },
    nextSeqs: { activity: 0, timer: 0, condition: 0 },
    randomnessSeed: [1],
    blockedConditions,
    sinkCalls: [],
    rootScope: new RootCancellationScope(),
    bindCurrentRandom: (work: unknown) => work,
    currentRandom: Math.random,
    hasFlag: () => true,
    patchInternal: () => true,
    pushCommand() {},
    mutateWorkflowInfo() {},
  };
  setActivator(activator as never);
  t.after(() => setActivator(undefined));
  t.mock.method(log, 'info', () => {});
  const run = openRun('EtcdRecovery', { cluster: 'lab', requester: 'Ada' } as never);
  const request = approvalRequest({ votes: [{ ...recorded }] });
  run.state.gate = request;
  const interrupt = {
    abort: () => void (run.stop = { how: 'abort', by: 'Anna', reason: 'wrong node' }),
    reset: () => void (activator.randomnessSeed = [2]),
    withdrawal: () => void (request.votes[0]!.withdrawnAt = recorded.at),
    rejection: () => void request.votes.push({ ...recorded, by: 'Ben', decision: 'reject' }),
  };
  return { run, gate: request, interrupt };
}
