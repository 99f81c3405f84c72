/** Stable exit codes for scripts. Each is documented in docs/commands.md. */
export const exitCodes = {
  done: 0,
  error: 1,
  usage: 2,
  findings: 3,
  authentication: 4,
  refused: 5,
  waiting: 6,
  timedOut: 7,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

export const exitCodeMeanings: Record<ExitCode, string> = {
  0: 'success, or healthy',
  1: 'error',
  2: 'invalid usage or configuration, or canceled',
  3: 'findings, or a recovery that requires follow-up',
  4: 'authentication or authorization failed',
  5: 'refused for safety',
  6: 'waiting for approval, a decision about a blocked step, or a resume',
  7: 'timed out',
};
