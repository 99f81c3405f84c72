import type { Intent } from '../../domain/approvals/statement.ts';

/** What each button asks of a run. */
export const intents = {
  approve: { kind: 'vote', decision: 'approve' },
  reject: { kind: 'vote', decision: 'reject' },
  withdraw: { kind: 'vote', decision: 'withdraw' },
  retry: { kind: 'resolveStep', action: 'retry' },
  skip: { kind: 'resolveStep', action: 'skip' },
  abort: { kind: 'resolveStep', action: 'abort' },
  stop: { kind: 'abort' },
} as const satisfies Record<string, Intent>;

export type Choice = keyof typeof intents;
