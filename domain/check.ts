/** The result of one `cpr doctor` check. */
export interface Check {
  /** Machine-readable and stable across versions: `namespace`, `node/master-0`. */
  name: string;
  /** `warning`: recoveries work, but something will be lost or will soon break. */
  state: CheckState;
  /** The result, as shown to the user. */
  sentence: string;
  /** The fix, with the command in backticks. Absent if the check passed. */
  remedy?: string;
}

export type CheckState = 'good' | 'warning' | 'wrong';

export function good(name: string, sentence: string): Check {
  return { name, state: 'good', sentence };
}

export function warning(name: string, sentence: string, remedy: string): Check {
  return { name, state: 'warning', sentence, remedy };
}

export function wrong(name: string, sentence: string, remedy: string): Check {
  return { name, state: 'wrong', sentence, remedy };
}
