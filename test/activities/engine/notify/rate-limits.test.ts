import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { createBatcher, createPacer } from '../../../../activities/engine/notify/rate-limits.ts';

it('Teams gets every message once, in at most 25 cards in any five minutes', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const cards: { at: number; items: number[] }[] = [];
  const send = createBatcher<number>(async (items) => void cards.push({ at: Date.now(), items }), Date.now);
  const messages = Array.from({ length: 900 }, (_, index) => index);
  const sending = [];
  for (const message of messages) {
    sending.push(send(message));
    t.mock.timers.tick(1000);
    await setImmediate();
  }
  t.mock.timers.runAll();
  await Promise.all(sending);
  assert.deepEqual(
    cards.flatMap(({ items }) => items),
    messages,
  );
  assert.deepEqual(cards[0], { at: 0, items: [0] });
  for (const [index, { at }] of cards.slice(25).entries()) assert.ok(at - cards[index]!.at > 300_000);
});

it('a digest that is not delivered fails each of its messages', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const send = createBatcher(async (items) => assert.equal(items.length, 1), Date.now);
  const sending = Promise.allSettled(Array.from({ length: 8 }, send));
  t.mock.timers.runAll();
  assert.equal((await sending).filter(({ status }) => status === 'rejected').length, 3);
});

it("messages take turns at each target, within its service's rate limit", () => {
  let now = 0;
  const reserve = createPacer(() => now);
  const burst = (name: string, kind: Parameters<typeof reserve>[1]) =>
    [0, 1, 2].map(() => reserve(name, kind));
  assert.deepEqual(burst('ops', 'slack'), [0, 1_000, 2_000]);
  assert.deepEqual(burst('other', 'slack'), [0, 1_000, 2_000]);
  assert.deepEqual(burst('hook', 'json'), [0, 0, 0]);
  now = 60_000;
  assert.deepEqual(burst('ops', 'slack'), [0, 1_000, 2_000]);
});
