import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@temporalio/client';
import { WorkflowNotFoundError } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { unlessInterrupted } from '../../activities/backups/yield.ts';
import { awaitRunOver, isRecoveryOver, requireWatched } from '../../activities/engine/temporal/run-over.ts';
import { type Override, overrideEndingMemo, watchdogId } from '../../domain/overrides/override.ts';
import { guardPause } from '../../worker/interceptors/pause-guard.ts';

/** What activities ask Temporal immediately before they act. */

const logger = new DefaultLogger('ERROR');
const unavailable = new Error('unavailable');

function run(name: string, change: object = {}) {
  const raw = { workflowExecutionInfo: { firstRunId: 'first' } };
  return { runId: 'latest', status: { name }, startTime: new Date(0), raw, searchAttributes: {}, ...change };
}

/** `described`: the latest run of each workflow, or the error of reading it. Each has an earlier run, `earlier`. */
function temporalWith(described: Record<string, object | undefined>, options: object = {}, attempt = 1) {
  const describe = async (id: string) => {
    const found = described[id] ?? new WorkflowNotFoundError('none', id, undefined);
    if (found instanceof Error) throw found;
    return found;
  };
  // A partial client, hence the cast: a real server cannot be made to fail the read of one workflow.
  const client = {
    withAbortSignal: (_signal: AbortSignal, call: () => unknown) => call(),
    withDeadline: (_until: number, call: () => unknown) => call(),
    workflow: {
      getHandle: (id: string) => ({ describe: () => describe(id) }),
      list: () => [{ runId: 'earlier' }],
    },
  } as unknown as Client;
  return new MockActivityEnvironment(
    { activityType: 'restartKubelet', attempt },
    { client, logger, ...options },
  );
}

const watchedBy = (watchdog?: object, change: object = {}) =>
  temporalWith({ [watchdogId('a')]: watchdog }).run(requireWatched, 'a', {
    id: 'first',
    deadline: '9999-01-01T00:00:00Z',
    ...change,
  } as Override);

test('an override is set only before its deadline, while its own watchdog is watching', async () => {
  await watchedBy(run('RUNNING'));
  for (const watchdog of [
    undefined,
    run('TERMINATED'),
    run('PAUSED'),
    run('RUNNING', { memo: { [overrideEndingMemo]: true } }),
  ])
    await assert.rejects(watchedBy(watchdog), { type: 'LeaseOver' });
  for (const change of [{ id: 'other' }, { deadline: '1970-01-01T00:00:00Z' }, { deadline: 'soon' }])
    await assert.rejects(watchedBy(run('RUNNING'), change), { type: 'LeaseOver' });
  await assert.rejects(watchedBy(unavailable), unavailable);
});

test('a recovery is over only if Temporal knows that it ended', async () => {
  for (const [latest, id, expected] of [
    [run('TERMINATED'), 'first', true],
    [run('RUNNING'), 'earlier', true],
    [run('RUNNING'), 'first', false],
    [run('PAUSED'), 'first', false],
    [run('UNKNOWN'), 'first', false],
    [run('COMPLETED'), 'elsewhere', false],
    [undefined, 'first', false],
  ] as const)
    assert.equal(await temporalWith({ 'recovery/a': latest }).run(isRecoveryOver, 'a', id), expected);
});

const overWith = (owner?: object) =>
  temporalWith({ owner }).run(awaitRunOver, { workflow: 'owner', run: 'first', forMs: 0 });

test('a watchdog does not take an open or unreadable run for a finished one', async () => {
  for (const owner of [undefined, run('FAILED'), run('CONTINUED_AS_NEW')])
    assert.deepEqual(await overWith(owner), { over: true });
  assert.deepEqual(await overWith(run('RUNNING')), { over: false });
  await assert.rejects(overWith(unavailable), unavailable);
});

test('a backup starts only without a pause or an active recovery', async (t) => {
  const work = t.mock.fn(async () => {});
  const backUp = (described: Record<string, object>) =>
    temporalWith(described).run(() => unlessInterrupted({ cluster: 'a', brake: 'brake/a' }, t.signal, work));
  for (const id of ['brake/a', 'recovery/a']) {
    await assert.rejects(backUp({ [id]: run('RUNNING') }), { type: 'BackupYielded' });
    await assert.rejects(backUp({ [id]: unavailable }), unavailable);
    await backUp({ [id]: run('COMPLETED') });
  }
  await backUp({
    'recovery/a': run('RUNNING', { searchAttributes: { RunbookPhase: ['waiting-for-approval'] } }),
  });
  assert.equal(work.mock.callCount(), 3);
});

test('an unverified or unreadable pause blocks an activity, and a retry does not claim that nothing changed', async () => {
  for (const [pause, attempt] of [
    [run('RUNNING'), 1],
    [unavailable, 2],
  ] as const) {
    const temporal = temporalWith({ 'brake/a': pause }, { interceptors: [guardPause()] }, attempt);
    await assert.rejects(
      temporal.run(async (_input: object) => {}, { cluster: 'a' }),
      { type: 'BrakeOn', details: [{ unbegun: attempt === 1 }] },
    );
  }
});
