import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import {
  ensureFreshObservation,
  maxObservationAgeMs,
} from '../../../../workflows/engine/execute/fresh-observation.ts';

/** Looks that take so long each, by a clock of the test's own; holds as it is told. */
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

describe('before an act that cannot be taken back', () => {
  it('a look that is recent enough is enough', async () => {
    assert.equal(await looking({ took: [maxObservationAgeMs] }), 1);
  });

  it('a look that has become too old is repeated', async () => {
    assert.equal(await looking({ took: [maxObservationAgeMs + 1, 5_000] }), 2);
    assert.equal(await looking({ took: [3_600_000, 3_600_000, 5_000] }), 3);
  });

  it('three looks in a row that became too old block the act, without a fourth', async () => {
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
      return /older than 3 minutes/.test(error.message);
    });
    assert.equal(asked, 3);
  });

  it('a look from before a pause does not count, however short the pause, and a pause of a night uses up no look', async () => {
    assert.equal(await looking({ took: [10, 10], held: [true, false] }), 2);
    const night = 8 * 3_600_000;
    assert.equal(
      await looking({ took: [night, night, night, night, 10], held: [true, true, true, true, false] }),
      5,
    );
  });
});
