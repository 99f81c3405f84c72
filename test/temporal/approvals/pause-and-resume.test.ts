import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import {
  pauseStateQuery,
  pauseWorkflowId,
  releaseSignal,
  releaseUpdate,
} from '../../../workflows/messages.ts';
import { brokenCluster, healthyCluster } from '../../activities/simulator/state.ts';
import {
  pause,
  readPauseState,
  startPause,
  untilPaused,
  untilPauseState,
} from '../support/approvals/pauses.ts';
import { lastTask, reset } from '../support/approvals/resets.ts';
import { recordHistory } from '../support/record-history.ts';
import { refusalOf } from '../support/recoveries.ts';
import { type Recoveries, serveClusters } from '../support/served-clusters.ts';

describe('Pausing and resuming recoveries', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['signed', 'terminated', 'reset']);

  it('the workflow description shows who paused and why, and only a valid request resumes', async () => {
    recoveries.host(healthyCluster('terminated'));
    const pauseHandle = await pause(recoveries, 'terminated');
    const described = await pauseHandle.describe();
    const { by, reason, since } = (described.memo?.['brake'] ?? {}) as Record<string, string>;
    assert.deepEqual([by, reason], ['olga', 'the switch is being replaced']);
    assert.match(since ?? '', /^\d{4}-/);
    assert.deepEqual(described.searchAttributes['ClusterId'], ['terminated']);
    assert.deepEqual(described.searchAttributes['IncidentState'], ['paused']);

    const nameless = await refusalOf(
      pauseHandle.executeUpdate(releaseUpdate, { args: [{ by: ' ', reason: 'x' }] }),
    );
    assert.equal(nameless.type, 'NoName');
    await pauseHandle.signal(releaseSignal, { by: 'eve' } as never);
    await pauseHandle.cancel();
    await untilPauseState(pauseHandle, ({ phase, refusedCount }) => phase === 'on' && refusedCount === 2);
    await recordHistory(pauseHandle, 'pause-open');

    await pauseHandle.terminate('by mistake');
    const left = await readPauseState(recoveries, 'terminated');
    assert.equal(left.state, 'on', 'termination does not resume recoveries');
    const refused = await startPause(recoveries, 'terminated', { by: '' });
    await assert.rejects(refused.result());
    const behind = await untilPauseKnown(recoveries, 'terminated');
    assert.equal(behind.state, 'on', 'a failed pause request does not resume recoveries');
    const again = await pause(recoveries, 'terminated');
    await again.signal(releaseSignal, { by: 'grace', reason: 'done' });
    await again.result();
    assert.equal((await readPauseState(recoveries, 'terminated')).state, 'off');
  });

  it('resetting an old, resumed pause does not end a newer pause', async () => {
    recoveries.host(healthyCluster('reset'));
    const old = await pause(recoveries, 'reset');
    await old.signal(releaseSignal, { by: 'grace', reason: 'done' });
    await old.result();
    const { workflowId, runId: firstExecutionRunId } = await old.describe();
    await pause(recoveries, 'reset');

    const ended = { workflowId, firstExecutionRunId, fetchHistory: () => old.fetchHistory() };
    const played = await reset(recoveries, ended, lastTask);
    // Whether the server redelivers the old resume request depends on the reset point, so send it explicitly.
    await untilPaused(played);
    await played.signal(releaseSignal, { by: 'grace', reason: 'done' });
    await assert.rejects(played.result());
    assert.equal((await untilPauseKnown(recoveries, 'reset')).state, 'on');
  });

  it('with signed approvals, pausing and resuming each require a valid signature', async () => {
    const { calls } = recoveries.host(brokenCluster('signed', { approvals: 'signed' }));
    const unsigned = await startPause(recoveries, 'signed');
    await assert.rejects(unsigned.result());
    const left = await untilPauseKnown(recoveries, 'signed');
    assert.equal(left.state, 'off');

    const old = await startPause(recoveries, 'signed', signedRequest('pause', { nonce: 'n-1' }, -20));
    await assert.rejects(old.result(), /Workflow execution failed/);
    const long = await startPause(recoveries, 'signed', {
      ...signedRequest('pause', { nonce: 'n-1' }),
      expires: minutes(60),
    });
    await assert.rejects(long.result());

    const pauseHandle = await pause(recoveries, 'signed', signedRequest('pause', { nonce: 'n-1' }));
    const { brake: shown, nonce, firstRun } = await pauseHandle.query(pauseStateQuery);
    assert.equal(shown.proof?.key, 'SHA256:key-of-olga');
    const release = async (input: object) =>
      await refusalOf(pauseHandle.executeUpdate(releaseUpdate, { args: [input as never] }));
    assert.equal((await release({ by: 'eve', reason: 'go' })).type, 'NoSignature');
    assert.equal((await release(signedRequest('resume', { firstRun, nonce: 'other' }))).type, 'WrongNonce');
    assert.equal((await release(signedRequest('pause', { firstRun, nonce }))).type, 'WrongKind');
    const forged = { ...signedRequest('resume', { firstRun, nonce }), signature: 'forged' };
    assert.equal((await release(forged)).type, 'BadSignature');
    const checks = () => calls.filter((name) => name === 'verifyStatement').length;
    const checked = checks();
    assert.equal((await release(forged)).type, 'BadSignature');
    assert.equal(checks(), checked, 'a forged signature is not verified twice');
    await pauseHandle.cancel();
    await untilPauseState(pauseHandle, ({ refused }) => refused.at(-1)?.by === 'cancel request');
    assert.equal(
      (await release({ ...forged, reason: 'again' })).type,
      'BadSignature',
      'the workflow still responds after a cancel request',
    );
    await pauseHandle.executeUpdate(releaseUpdate, {
      args: [signedRequest('resume', { firstRun, nonce }) as never],
    });
    await pauseHandle.result();
    assert.equal((await readPauseState(recoveries, 'signed')).state, 'off');
  });
});

/** Reads the pause state once Temporal lists the failed pause workflow. */
async function untilPauseKnown(recoveries: Recoveries, cluster: string): Promise<PauseReading> {
  for (let tries = 0; tries < 1200; tries++) {
    const reading = await readPauseState(recoveries, cluster);
    if (reading.state !== 'unknown') return reading;
    await sleep(50);
  }
  assert.fail('Temporal never listed the pause workflow');
}

function minutes(from: number): string {
  return new Date(Date.now() + from * 60_000).toISOString();
}

function signedRequest(kind: string, about: object, issued = 0): Record<string, string> {
  const subject = {
    kind,
    cluster: 'signed',
    workflow: pauseWorkflowId('signed'),
    firstRun: '',
    plan: '',
    ...about,
  };
  const details = { by: 'olga', reason: 'the switch', issued: minutes(issued), expires: minutes(issued + 5) };
  return { ...subject, ...details, signature: 'good' };
}
