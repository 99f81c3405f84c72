/** Temporal's payload limit is 2 MB. A workflow with a larger result never ends: its last task keeps failing. */
const maxPayloadBytes = 1_900_000;

/** Successively stricter limits on list and string length, applied until the value fits. */
const truncationLevels = [
  { items: 1_000, characters: 100_000 },
  { items: 200, characters: 2_000 },
  { items: 10, characters: 500 },
];
/** The report has its own, higher limit because people read it. */
const reportCharacters = 400_000;

/** Returns an equal value if it fits, as it almost always does. Otherwise truncates lists and strings until it does. */
export function truncateToFit<T extends object>(value: T): T {
  let text = JSON.stringify(value);
  for (const { items, characters } of truncationLevels) {
    if (new TextEncoder().encode(text).length <= maxPayloadBytes) break;
    text = JSON.stringify(value, (key, part: unknown) => {
      if (Array.isArray(part)) return part.slice(0, items);
      const most = key === 'report' ? reportCharacters : characters;
      const isLong = typeof part === 'string' && part.length > most;
      return isLong ? `${part.slice(0, most)}… (truncated: too large for Temporal)` : part;
    });
  }
  return JSON.parse(text) as T;
}
