import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pauseGateway } from '../../../client/temporal/pauses.ts';
import { named, sessionWith } from '../support/temporal.ts';

const request = { cluster: 'lab', by: 'anna', reason: 'stop' };
const memo = { brake: { by: 'olga', reason: 'the switch', since: '2026-11-22T03:01:00.000Z' } };

/** Olga is putting a brake on. `becomes` lists the states of her brake, then those of ours. */
function olgaFirst(...becomes: object[]) {
  let starts = 0;
  const session = sessionWith({
    workflow: {
      start: async () => {
        starts += 1;
        if (starts === 1) throw named('WorkflowExecutionAlreadyStartedError');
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

describe('putting on a brake that somebody else is putting on', () => {
  it('is done if the other brake is valid', async () => {
    const { gateway, starts } = olgaFirst(pending, on);
    assert.equal(await gateway.pause(request), 'on already');
    assert.equal(starts(), 1);
  });

  it('puts ours on if the other one is not valid', async () => {
    const { gateway, starts } = olgaFirst(pending, failed, pending, on);
    assert.equal(await gateway.pause(request), 'on');
    assert.equal(starts(), 2);
  });

  it('says why ours is not valid either', async () => {
    const { gateway } = olgaFirst(failed, failed);
    await assert.rejects(gateway.pause(request), { name: 'CommandFailure', message: /not on: not signed/ });
  });
});
