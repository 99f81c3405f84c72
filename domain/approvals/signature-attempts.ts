import type { StatementKind } from './signed-fields.ts';

/**
 * Rate limits for signature checks. Each check adds an activity to the size-limited history, so junk messages must not
 * be able to fill it. Each kind has its own budget, so a flood of approvals cannot block an abort. The burst allowance
 * refills at one check per minute; the total never refills.
 */
export const attemptLimits = { atOnce: 20, oneMoreEveryMs: 60_000, votes: 1_000, ofAnotherKind: 250 };

/** Messages sent to an open workflow. A pause is excluded because it is the input that starts a `Brake` workflow. */
export type MessageKind = Exclude<StatementKind, 'pause'>;

export interface Attempts {
  budgets: Partial<Record<MessageKind, { spent: number; left: number; at: number }>>;
}

/** Counts an attempt at `at` (epoch ms). Returns why the signature must not be checked, or undefined to check it. */
export function spendAttempt(attempts: Attempts, kind: MessageKind, at: number): string | undefined {
  const { atOnce, oneMoreEveryMs, votes, ofAnotherKind } = attemptLimits;
  const total = kind === 'vote' ? votes : ofAnotherKind;
  const budget = (attempts.budgets[kind] ??= { spent: 0, left: atOnce, at });
  const gained = Math.max(0, Math.floor((at - budget.at) / oneMoreEveryMs));
  budget.left = Math.min(atOnce, budget.left + gained);
  budget.at = budget.left === atOnce ? at : budget.at + gained * oneMoreEveryMs;
  if (budget.spent >= total)
    return `This run has reached its limit of ${total} signature checks for this kind of message. ${adviceAtLimit[kind]}`;
  if (budget.left === 0) {
    const next = new Date(budget.at + oneMoreEveryMs).toISOString();
    return `${atOnce} signatures were checked in a short time, which is the rate limit. Send the message again at ${next} or later.`;
  }
  budget.left -= 1;
  budget.spent += 1;
  return undefined;
}

const startAgain = 'find out who is sending the messages, and start again.';

const adviceAtLimit: Record<MessageKind, string> = {
  vote: `Abort the run ("cpr abort"), ${startAgain}`,
  supersede: `Abort the run instead ("cpr abort"), ${startAgain}`,
  resolveStep: 'A retry needs no signature, and "cpr abort" still works before the point of no return.',
  resume:
    'Terminate the pause workflow, which does not resume recoveries. Then pause again ("cpr pause") and resume.',
  abort:
    'If the run is waiting for approval, reject the plan ("cpr reject"). If a step is blocked, choose "abort" ("cpr resolve"). Otherwise, terminate the workflow and run "cpr diagnose" to see any leftovers.',
};
