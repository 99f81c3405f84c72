import type { NotifierKind } from '../../../domain/notifications/notification.ts';

/** Slack accepts one message per second, and PagerDuty 120 events per minute for a key. Teams gets digests. */
const gapsMs: Record<NotifierKind, number> = { slack: 1_000, pagerduty: 500, teams: 0, json: 0 };

/** Returns a function that reserves a target's next turn, and says how long it is until then. */
export function createPacer(now = () => performance.now()): (name: string, kind: NotifierKind) => number {
  const freeAt = new Map<string, number>();
  return (name, kind) => {
    const time = now();
    const turn = Math.max(time, freeAt.get(name) ?? 0);
    freeAt.set(name, turn + gapsMs[kind]);
    return Math.round(turn - time);
  };
}

/** `burst` and `refillMs` together allow at most 25 cards in five minutes, which is the limit of a Teams workflow. */
const burst = 5;
const refillMs = 15_000;

/**
 * Returns a function that sends an item at once if the limit allows it, and otherwise with all others that are waiting.
 * It settles only when its batch does, so Temporal retries every item of a batch that fails or is lost in a crash.
 */
export function createBatcher<Item>(
  send: (items: Item[]) => Promise<void>,
  now = () => performance.now(),
): (item: Item) => Promise<void> {
  let freeAt = -Infinity;
  let waiting: { items: Item[]; sent: Promise<void> } | undefined;
  return (item) => {
    if (!waiting) {
      const time = now();
      const turn = Math.max(freeAt, time - (burst - 1) * refillMs);
      freeAt = turn + refillMs;
      if (turn <= time) return send([item]);
      const items: Item[] = [];
      const sent = new Promise((resolve) => void setTimeout(resolve, turn - time)).then(() => {
        waiting = undefined;
        return send(items);
      });
      waiting = { items, sent };
    }
    waiting.items.push(item);
    return waiting.sent;
  };
}
