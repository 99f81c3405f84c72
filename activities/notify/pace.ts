import type { NotifierKind } from '../../domain/notifications/notification.ts';

/** Slack accepts one message per second, Teams four, and PagerDuty 120 events per minute for a key. */
const gapsMs: Record<NotifierKind, number> = { slack: 1_000, teams: 250, pagerduty: 500, json: 0 };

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
