import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { intervalForHistory } from '../../../workflows/temporal/history-limits.ts';

const secondMs = 1000;
const dayMs = 86_400 * secondMs;

/** The history cost of each repetition while a run waits, measured on recorded runs. */
const observation = { events: 22, bytes: 100_000 };
/** Includes the notifications. */
const reminder = { events: 14, bytes: 3_200 };

/** The fraction of the history limit that is used after waiting for `waitMs`. */
function usedAfter(waitMs: number, everyMs: number, { events, bytes }: typeof observation): number {
  const history = { historyLength: 500, historySize: 1e6 };
  for (let waited = 0; waited < waitMs; waited += intervalForHistory(everyMs, history)) {
    history.historyLength += events;
    history.historySize += bytes;
  }
  return Math.max(history.historyLength / 51_200, history.historySize / 50e6);
}

describe('a waiting run keeps room in its history for its actions', () => {
  it('while it waits for etcd for two days and checks every 5 seconds', () => {
    assert.ok(usedAfter(2 * dayMs, 5 * secondMs, observation) < 0.8);
  });

  it('while it is blocked for a year and sends reminders every 10 seconds', () => {
    assert.ok(usedAfter(365 * dayMs, 10 * secondMs, reminder) < 0.8);
  });

  it('and keeps the requested interval during a typical wait', () => {
    const { historyLength, historySize } = { historyLength: 22 * 40, historySize: 40 * 100_000 };
    assert.equal(intervalForHistory(30 * secondMs, { historyLength, historySize }), 30 * secondMs);
  });

  it('and never shortens an interval that is longer than a day', () => {
    const full = { historyLength: 51_000, historySize: 0 };
    assert.equal(intervalForHistory(30 * dayMs, full), 30 * dayMs);
    assert.equal(intervalForHistory(secondMs, full), dayMs);
  });
});
