import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import {
  ensureFreshObservation,
  maxObservationAgeMs,
} from '../../../workflows/engine/execute/fresh-observation.ts';

/** Counts the observations, each lasting `took` on a fake clock. `held` marks those followed by a pause. */
function countObservations({ took, held = [] }: { took: number[]; held?: boolean[] }) {
  let now = 1_000;
  let observations = 0;
  const done = ensureFreshObservation({
    verify: async () => {
      const startedAt = now;
      now += took[observations] ?? 0;
      observations += 1;
      return startedAt;
    },
    hold: async () => held[observations - 1] ?? false,
    now: () => now,
  });
  return done.then(() => observations);
}

describe('before an irreversible action', () => {
  it('a recent observation is not repeated', async () => {
    assert.equal(await countObservations({ took: [maxObservationAgeMs] }), 1);
  });

  it('a stale observation is repeated', async () => {
    assert.equal(await countObservations({ took: [maxObservationAgeMs + 1, 5_000] }), 2);
    assert.equal(await countObservations({ took: [3_600_000, 3_600_000, 5_000] }), 3);
  });

  it('three consecutive stale observations block the action', async () => {
    let attempts = 0;
    const old = ensureFreshObservation({
      verify: async () => {
        attempts += 1;
        return 0;
      },
      hold: async () => false,
      now: () => maxObservationAgeMs + 1,
    });
    await assert.rejects(old, (error) => {
      assert.ok(error instanceof ApplicationFailure);
      assert.deepEqual([error.type, error.nonRetryable], ['PreconditionFailed', true]);
      return /more than 3 minutes old/.test(error.message);
    });
    assert.equal(attempts, 3);
  });

  it('an observation is repeated after any pause, and a long pause does not use up an attempt', async () => {
    assert.equal(await countObservations({ took: [10, 10], held: [true, false] }), 2);
    const longPauseMs = 8 * 3_600_000;
    assert.equal(
      await countObservations({
        took: [longPauseMs, longPauseMs, longPauseMs, longPauseMs, 10],
        held: [true, true, true, true, false],
      }),
      5,
    );
  });
});
