/** Returns the closest candidate within typo distance, or undefined if there is none or there is a tie. */
export function didYouMean(written: string, candidates: readonly string[]): string | undefined {
  const tolerance = Math.max(1, Math.floor(written.length / 3));
  const [best, second] = ranked(written, candidates).filter((entry) => entry.distance <= tolerance);
  if (best === undefined || best.distance === second?.distance) return undefined;
  return best.candidate;
}

const MAX_LISTED = 20;

/** "Known clusters: a, b.", or only the three most similar names of a long list. */
export function listKnown(what: string, written: string, known: readonly string[]): string {
  if (known.length <= MAX_LISTED) return `Known ${what}: ${known.join(', ') || 'none'}.`;
  // No valid name is longer than 253 characters, and the cost of the comparison grows with the length.
  const similar = ranked(written.slice(0, 253), known).slice(0, 3);
  return `Of ${known.length} ${what}, the most similar are ${similar.map(({ candidate }) => candidate).join(', ')}.`;
}

function ranked(written: string, candidates: readonly string[]): { candidate: string; distance: number }[] {
  return candidates
    .map((candidate) => ({ candidate, distance: distance(written.toLowerCase(), candidate.toLowerCase()) }))
    .sort((a, b) => a.distance - b.distance);
}

/** Completes the error "unknown key; …". */
export function adviceOnKey(written: string, known: readonly string[]): string {
  const near = didYouMean(written, known);
  return near === undefined ? `expected one of ${known.join(', ')}` : `did you mean '${near}'?`;
}

/** The Levenshtein distance. */
export function distance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}
