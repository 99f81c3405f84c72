import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createBudget } from '../../../../activities/connections/api/budget.ts';

describe('an observation budget', () => {
  it('refuses calls after its time limit, and reports why', async () => {
    const budget = createBudget({ apiCalls: 10, bytes: 10, milliseconds: 5 });
    budget.spendCall();
    assert.equal(budget.cost().cutShort, undefined);
    await sleep(10);
    assert.throws(() => budget.spendCall(), /the limit of 0.005 s was reached/);
    assert.equal(budget.cost().cutShort, 'the limit of 0.005 s was reached');
    assert.equal(budget.cost().apiCalls, 1);
  });

  it('can be extended: earlier calls still count, and the timer restarts', async () => {
    const budget = createBudget({ apiCalls: 1, bytes: 10, milliseconds: 5 });
    budget.spendCall();
    assert.throws(() => budget.spendCall());
    await sleep(10);
    budget.allow({ apiCalls: 2, bytes: 10, milliseconds: 60_000 });
    budget.spendCall();
    assert.equal(budget.cost().cutShort, undefined);
    assert.throws(() => budget.spendCall(), /2 API calls/);
  });
});
