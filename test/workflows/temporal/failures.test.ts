import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ActivityFailure,
  ApplicationFailure,
  RetryState,
  TimeoutFailure,
  TimeoutType,
} from '@temporalio/common';
import { describeFailure } from '../../../workflows/temporal/failures.ts';

function asActivity(cause: Error): ActivityFailure {
  return new ActivityFailure(
    'Activity task failed',
    'restartKubelet',
    '7',
    RetryState.TIMEOUT,
    'worker',
    cause,
  );
}

describe('the description of a step failure', () => {
  const unreachable = ApplicationFailure.create({
    type: 'NodeUnreachable',
    message: 'ssh: Connection refused',
  });

  it('is the error of the activity, not the generic wrapper', () => {
    assert.deepEqual(describeFailure(asActivity(unreachable)), {
      type: 'NodeUnreachable',
      message: 'ssh: Connection refused',
    });
  });

  it('is the last error if the retries timed out', () => {
    const timeout = new TimeoutFailure('timed out', undefined, TimeoutType.SCHEDULE_TO_CLOSE);
    Object.assign(timeout, { cause: unreachable });
    assert.equal(describeFailure(asActivity(timeout)).type, 'NodeUnreachable');
  });

  it('suggests checking the worker if there is only a timeout', () => {
    const timeout = new TimeoutFailure('timed out', undefined, TimeoutType.START_TO_CLOSE);
    const failure = describeFailure(asActivity(timeout));
    assert.equal(failure.type, 'TimeoutSTART_TO_CLOSE');
    assert.match(failure.message, /check that a worker for this cluster is running/);
  });

  it('is short, whatever was thrown', () => {
    assert.ok(describeFailure(new Error('x'.repeat(100_000))).message.length < 700);
    assert.equal(describeFailure('a text').message, 'a text');
    assert.equal(describeFailure(undefined).type, 'Error');
  });

  it('is found in a circular cause chain', () => {
    const first = new Error('first');
    first.cause = first;
    assert.equal(describeFailure(first).message, 'first');
  });
});
