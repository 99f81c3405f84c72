/** Shows the progress of a long step, such as "12 MiB of 89 MiB". */
export type Report = (progress: string) => void;

/** One item that setup creates, updates or removes. */
export interface Step {
  where: 'cluster' | 'host' | 'temporal';
  /** `role observe`, or the path of a file. */
  what: string;
  change: 'create' | 'change' | 'remove' | 'start' | 'restart' | 'already so' | 'left out';
  /** Details to review before confirming. */
  details: string[];
  /** Safe to repeat after an interruption. Called only if a change is needed. */
  apply(report?: Report): Promise<void>;
}

export function needsChange({ change }: Pick<Step, 'change'>): boolean {
  return change !== 'already so' && change !== 'left out';
}

export function upToDate(file: string): Step {
  return { where: 'host', what: file, change: 'already so', details: [], apply: async () => {} };
}

export function writeStep(file: string, exists: boolean, details: string[], apply: Step['apply']): Step {
  return { where: 'host', what: file, change: exists ? 'change' : 'create', details, apply };
}
