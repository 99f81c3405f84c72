import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import {
  ensureFreshObservation,
  maxObservationAgeMs,
} from '../../../../workflows/engine/execute/fresh-observation.ts';

/** Counts the observations, each lasting `took` on a fake clock. `held` marks those followed by a pause. */
function looking({ took, held = [] }: { took: number[]; held?: boolean[] }) {
  let now = 1_000;
  let looks = 0;
  const done = ensureFreshObservation({
    verify: async () => {
      const began = now;
      now += took[looks] ?? 0;
      looks += 1;
      return began;
    },
    hold: async () => held[looks - 1] ?? false,
    now: () => now,
  });
  return done.then(() => looks);
}

describe('before an irreversible action', () => {
  it('a recent observation is not repeated', async () => {
    assert.equal(await looking({ took: [maxObservationAgeMs] }), 1);
  });

  it('a stale observation is repeated', async () => {
    assert.equal(await looking({ took: [maxObservationAgeMs + 1, 5_000] }), 2);
    assert.equal(await looking({ took: [3_600_000, 3_600_000, 5_000] }), 3);
  });

  it('three consecutive stale observations block the action', async () => {
    let asked = 0;
    const old = ensureFreshObservation({
      verify: async () => {
        asked += 1;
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
    assert.equal(asked, 3);
  });

  it('an observation is repeated after any pause, and a long pause does not use up an attempt', async () => {
    assert.equal(await looking({ took: [10, 10], held: [true, false] }), 2);
    const night = 8 * 3_600_000;
    assert.equal(
      await looking({ took: [night, night, night, night, 10], held: [true, true, true, true, false] }),
      5,
    );
  });
});
