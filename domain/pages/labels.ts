const labels: Record<string, string> = {
  healed: 'recovered',
  owed: 'follow-up required',
  'already-so': 'no change',
  undone: 'rolled back',
};

/** The text for a stored outcome or step state. JSON and search attributes keep the stored value. */
export function labelOf(stored: string): string {
  return labels[stored] ?? stored;
}
