const labels: Record<string, string> = {
  healed: 'recovered',
  owed: 'follow-up required',
  'already-so': 'no change',
  'left owing': 'follow-up required',
  'put back': 'rolled back',
  undone: 'rolled back',
};

/** The text for a stored outcome, step state or run marker on a node. JSON and search attributes keep the stored value. */
export function labelOf(stored: string): string {
  return labels[stored] ?? stored;
}
