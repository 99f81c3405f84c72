/** One item that setup creates, updates or removes. */
export interface Step {
  where: 'cluster' | 'host' | 'temporal';
  /** `role observe`, or the path of a file. */
  what: string;
  change: 'create' | 'change' | 'remove' | 'already so' | 'left out';
  /** Details to review before confirming. */
  details: string[];
  /** Safe to repeat after an interruption. Called only if a change is needed. */
  apply(): Promise<void>;
}

export function needsChange({ change }: Pick<Step, 'change'>): boolean {
  return change !== 'already so' && change !== 'left out';
}

/** A step that needs no change. */
export function done(where: Step['where'], what: string, details: string[] = []): Step {
  return { where, what, change: 'already so', details, apply: async () => {} };
}
