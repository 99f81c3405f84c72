export const INVARIANTS = [
  'no write lost',
  'one cluster',
  'no repair without approval',
  'quorum kept',
  'recovered is true',
  'healthy is true',
  'deliberate edits kept',
  'no leftovers',
  'no secrets',
  'no dead end',
] as const;

export type Invariant = (typeof INVARIANTS)[number];

export class Violation extends Error {
  constructor(invariant: Invariant, evidence: string) {
    super(`Violated "${invariant}": ${evidence}`);
  }
}

export function requireNone(invariant: Invariant, found: readonly string[]): void {
  const more = found.length > 5 ? `; and ${found.length - 5} more` : '';
  if (found.length > 0) throw new Violation(invariant, found.slice(0, 5).join('; ') + more);
}
