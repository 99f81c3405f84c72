import assert from 'node:assert/strict';
import { test } from 'node:test';
import { interruptionsIn } from '../../../activities/engine/temporal/interruptions.ts';

/** One task for each entry: when it was scheduled and started, in seconds, by which worker, and its last failure. */
function gapsOf(...tasks: [number, number, string, object?][]): number[][] {
  const events = tasks.flatMap(([scheduled, started, identity, lastFailure], index) => [
    { eventId: 2 * index, eventTime: { seconds: scheduled } },
    {
      eventId: 2 * index + 1,
      eventTime: { seconds: started },
      activityTaskStartedEventAttributes: { scheduledEventId: 2 * index, identity, lastFailure },
    },
  ]);
  return interruptionsIn(events as never).map(({ from, to }) =>
    [from, to].map((time) => Date.parse(time) / 1000),
  );
}

test('a busy worker, a second worker and a retry are no interruption', () => {
  const failed = { applicationFailureInfo: { type: 'NodeUnreachable' } };
  assert.deepEqual(gapsOf([0, 0, 'a'], [1, 6, 'a'], [7, 7, 'b'], [8, 90, 'a', failed]), []);
});

test('a restart, a lost attempt and a long wait for a worker are interruptions', () => {
  const lost = { timeoutFailureInfo: {} };
  assert.deepEqual(gapsOf([0, 0, 'a'], [1, 4, 'b'], [20, 30, 'c', lost], [25, 40, 'c'], [50, 70, 'c']), [
    [1, 4],
    [20, 40],
    [50, 70],
  ]);
});
