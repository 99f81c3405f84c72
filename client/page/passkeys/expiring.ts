const MAX_ENTRIES = 10_000;

/** A map whose entries last `ms`. Beyond its limit, it drops the oldest. */
export function expiring<T>(ms: number, now: () => number) {
  const entries = new Map<string, { value: T; until: number }>();
  return {
    get(key: string): T | undefined {
      const entry = entries.get(key);
      return entry && now() < entry.until ? entry.value : undefined;
    },
    set(key: string, value: T): void {
      entries.delete(key);
      for (const [oldest, { until }] of entries) {
        if (now() < until && entries.size < MAX_ENTRIES) break;
        entries.delete(oldest);
      }
      entries.set(key, { value, until: now() + ms });
    },
    delete: (key: string) => void entries.delete(key),
  };
}
