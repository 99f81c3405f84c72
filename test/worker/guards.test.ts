import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { ApplicationFailure, CancelledFailure, WorkflowNotFoundError } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { createActivities } from '../../worker/activities.ts';
import { guardCluster, guardPayloads, guards } from '../../worker/interceptors/guards.ts';
import { isBlockedByPause } from '../../worker/interceptors/pause-guard.ts';
import { isMutating } from '../support/mutating-activities.ts';

const mutatingActivity = { activityType: 'restartKubelet', attempt: 1 };
const secret = '-----BEGIN PRIVATE KEY-----\nabc\n-----END PRIVATE KEY-----';
const logger = new DefaultLogger('ERROR');

/** An activity behind all guards of cluster `a`. `describePause` returns the state of its pause workflow. */
function guarded(describePause: () => Promise<unknown>, info: object = mutatingActivity) {
  const client = {
    withAbortSignal: (_signal: AbortSignal, call: () => Promise<unknown>) => call(),
    withDeadline: (_until: number, call: () => Promise<unknown>) => call(),
    workflow: { getHandle: () => ({ describe: describePause }) },
  } as unknown as Client; // only the parts that the guards use
  const environment = new MockActivityEnvironment(info, {
    client,
    interceptors: guards([
      { name: 'a', policy: { approvals: 'open' } },
      { name: 'only-diagnosed', policy: { approvals: 'none' } },
    ]),
    logger,
  });
  let started = false;
  const activity = async (_input: object) => {
    started = true;
  };
  return {
    environment,
    run: (cluster = 'a') => environment.run(activity, { cluster }),
    hasStarted: () => started,
  };
}

async function notPaused(): Promise<never> {
  throw new WorkflowNotFoundError('none', 'brake/a', undefined);
}

async function paused() {
  const memo = { brake: { by: 'olga', reason: `key ${secret}`, since: '2026-11-22T03:01:00.000Z' } };
  return { status: { name: 'RUNNING' }, startTime: new Date(0), memo };
}

describe('the guards of a queue', () => {
  it('start an action if recoveries are not paused, and heartbeat during the check', async () => {
    const { environment, run, hasStarted } = guarded(notPaused);
    let beats = 0;
    environment.on('heartbeat', () => (beats += 1));
    await run();
    assert.ok(hasStarted());
    assert.ok(beats > 0, 'a slow check must not look like a dead worker');
  });

  it('do not start an action that was canceled during the pause check', async () => {
    const { environment, run, hasStarted } = guarded(async () => {
      environment.cancel();
      await sleep(10);
      return await notPaused();
    });
    await assert.rejects(run(), (error) => error instanceof CancelledFailure);
    assert.ok(!hasStarted());
  });

  it('remove secrets from their own errors', async () => {
    const { run, hasStarted } = guarded(paused);
    await assert.rejects(run(), ({ message }: Error) => {
      assert.match(message, /recoveries of a are paused/);
      assert.doesNotMatch(message, /BEGIN PRIVATE/);
      return true;
    });
    await assert.rejects(run(`b ${secret}`), ({ message, stack }: Error) => {
      assert.match(message, /the activity targets b \[secret removed\]/);
      assert.doesNotMatch(stack ?? '', /PRIVATE/);
      return true;
    });
    assert.ok(!hasStarted());
  });
});

describe('a cluster with `approvals: none`', () => {
  const changes = Object.keys(createActivities({ file: '/nowhere', clusters: {} })).filter(isMutating);

  it('allows only backups, and the activities that undo an earlier change by cpr', async () => {
    const started = [];
    for (const activityType of [...changes, 'someFutureActivity', 'observeControlPlane']) {
      const { run, hasStarted } = guarded(notPaused, { activityType, attempt: 1 });
      await run('only-diagnosed').catch((error: ApplicationFailure) =>
        assert.deepEqual([error.type, error.details], ['ActivityNotAllowed', [{ unbegun: true }]]),
      );
      if (hasStarted()) started.push(activityType);
    }
    assert.deepEqual(started.toSorted(), [
      'observeControlPlane',
      'pruneBackups',
      'restoreLease',
      'resumeRemediators',
      'takeBackup',
    ]);
  });

  it('does not claim that nothing changed if an earlier attempt may have run', async () => {
    const { run } = guarded(notPaused, { ...mutatingActivity, attempt: 2 });
    await assert.rejects(run('only-diagnosed'), { details: [{ unbegun: false }] });
  });
});

describe('while recoveries are paused', () => {
  it('read-only activities still run, as do those that resume remediators or revert overrides', () => {
    const names = ['observeControlPlane', 'awaitEtcd', 'recordCsrs', 'resumeRemediators', 'restoreLease'];
    assert.deepEqual(names.filter(isBlockedByPause), []);
  });

  it('no mutating activity starts, including unlisted ones', () => {
    const names = ['restartKubelet', 'removeMember', 'setLease', 'pauseRemediators', 'someFutureActivity'];
    assert.deepEqual(names.filter(isBlockedByPause), names);
  });
});

function runBehind<T>(
  activity: (...args: never[]) => Promise<T>,
  interceptors = [guardPayloads()],
  ...args: unknown[]
) {
  const environment = new MockActivityEnvironment({}, { interceptors, logger });
  return environment.run(activity as (...given: unknown[]) => Promise<T>, ...args);
}

describe('the output of an activity', () => {
  it('is unchanged if it contains no secret', async () => {
    const result = { changed: true, evidence: ['a', { b: null }] };
    assert.equal(await runBehind(() => Promise.resolve(result)), result);
    assert.equal(await runBehind(() => Promise.resolve(undefined)), undefined);
  });

  it('contains no secret in its result', async () => {
    const result = { log: [`read ${secret}`], count: 1 };
    assert.deepEqual(await runBehind(() => Promise.resolve(result)), {
      log: ['read [secret removed]'],
      count: 1,
    });
  });

  it('contains no secret in an error, its causes, its stack or its details', async () => {
    const cause = new Error(`cause ${secret}`);
    const leaky = () =>
      Promise.reject(
        ApplicationFailure.create({
          message: `failed ${secret}`,
          type: 'ApiForbidden',
          cause,
          details: [{ secret }],
        }),
      );
    const error = await runBehind(leaky).catch((failed: unknown) => failed);
    assert.ok(error instanceof ApplicationFailure);
    assert.equal(error.type, 'ApiForbidden');
    const texts = [
      error.message,
      error.stack,
      error.cause?.message,
      error.cause?.stack,
      JSON.stringify(error.details),
    ];
    assert.ok(
      texts.every((text) => text?.includes('[secret removed]') && !text.includes('PRIVATE')),
      texts.join('\n'),
    );
  });
});

const work = () => Promise.resolve('done');

describe('the queue of one cluster', () => {
  it('serves that cluster', async () => {
    assert.equal(await runBehind(work, [guardCluster(['a'])], { cluster: 'a', node: 'master-1' }), 'done');
  });

  for (const argument of [
    { cluster: 'b' },
    {},
    undefined,
    { cluster: ['a'] },
    { cluster: 'a', otherClusters: ['c', 'b'] },
  ]) {
    it(`refuses ${JSON.stringify(argument)} without starting the activity`, async () => {
      let started = false;
      const noted = () => {
        started = true;
        return work();
      };
      const refused = runBehind(noted, [guardCluster(['a', 'c'])], argument);
      await assert.rejects(
        refused,
        (error: ApplicationFailure) => error.type === 'UnknownCluster' && error.nonRetryable === true,
      );
      assert.ok(!started);
    });
  }
});
