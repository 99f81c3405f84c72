import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pauseGateway } from '../../../client/temporal/runs/pauses.ts';
import { named, sessionWith } from '../support/temporal.ts';

const request = { cluster: 'lab', by: 'anna', reason: 'stop' };
const memo = { brake: { by: 'olga', reason: 'the switch', since: '2026-11-22T03:01:00.000Z' } };

/** Olga is pausing concurrently. `becomes` lists the successive states of her pause workflow, then of ours. */
function olgaFirst(...becomes: object[]) {
  let starts = 0;
  const session = sessionWith({
    workflow: {
      start: async () => {
        starts += 1;
        if (starts === 1) throw named('WorkflowExecutionAlreadyStartedError');
        return { firstExecutionRunId: 'r' };
      },
      getHandle: () => ({
        describe: async () => ({ runId: 'r', startTime: new Date(0), ...becomes.shift() }),
        result: () => Promise.reject(Object.assign(new Error(), { cause: { message: 'not signed' } })),
      }),
    },
  });
  return { gateway: pauseGateway(session), starts: () => starts };
}

const pending = { status: { name: 'RUNNING' } };
const on = { ...pending, memo };
const failed = { status: { name: 'FAILED' } };

describe('pausing while another user is pausing', () => {
  it('succeeds if the other pause is valid', async () => {
    const { gateway, starts } = olgaFirst(pending, on);
    assert.equal(await gateway.pause(request), 'on already');
    assert.equal(starts(), 1);
  });

  it('starts a new pause if the other one is invalid', async () => {
    const { gateway, starts } = olgaFirst(pending, failed, pending, on);
    assert.equal(await gateway.pause(request), 'on');
    assert.equal(starts(), 2);
  });

  it('reports the reason if the new pause is also invalid', async () => {
    const { gateway } = olgaFirst(failed, failed);
    await assert.rejects(gateway.pause(request), {
      name: 'CommandFailure',
      code: 'RefusedByRun',
      message: /not signed/,
    });
  });
});
