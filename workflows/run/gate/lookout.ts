import { workflowInfo } from '@temporalio/workflow';
import { type Gate, rulesChanged } from '../../../domain/people/gate.ts';
import type { Policy } from '../../../domain/run/policy.ts';
import type { Proceed, Verdict } from '../../../domain/run/verdict.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { beginLook, type Looking } from '../../temporal/looking.ts';
import { type AskOrEnd, end, resolved } from '../endings.ts';
import { type Run, tell } from '../run.ts';
import type { Story } from '../story.ts';

interface Lookout {
  /** When the next check is due, in milliseconds since the epoch. Infinity while one is running. */
  dueAt: () => number;
  hasNews: () => boolean;
  /** Processes the latest result, starts the next check if due, and returns a value if the wait should end. */
  news: () => AskOrEnd | undefined;
  stop: () => void;
}

/**
 * Rechecks the cluster periodically while waiting for approval. Checks run in the background, so that an unresponsive
 * cluster delays neither an approval nor the deadline.
 */
export function keepLookout(story: Story, run: Run, { digest }: Proceed, gate: Gate): Lookout {
  let dueAt = nextLook(run.policy);
  let looking: Looking<Verdict> | undefined;
  let told = '';
  const stands = (seen: Proceed) =>
    seen.digest === digest && rulesChanged(run.policy, seen.plan, gate) === undefined;
  const isCalled = () => run.lookNow === true && dueAt !== Infinity;
  return {
    dueAt: () => (looking ? Infinity : dueAt),
    hasNews: () => (looking ? looking.result !== undefined : isCalled()),
    stop: () => looking?.stop(),
    news: () => {
      if (!looking && (Date.now() >= dueAt || isCalled())) {
        delete run.lookNow;
        looking = beginLook(() => story.look(run));
      }
      if (!looking?.result) return undefined;
      const { overtaken, text } = meaningOf(looking.result, stands, story.runbook.healthy);
      // Log only changes, to keep the timeline readable.
      if (!overtaken && text !== told) tell(run, text === '' ? 'The displayed plan applies again' : text);
      told = text;
      looking = undefined;
      dueAt = nextLook(run.policy);
      if (dueAt === Infinity) tell(run, noMoreLooks);
      return overtaken;
    },
  };
}

/**
 * Each check grows the history, and Temporal terminates a run at 51,200 events or 50 MB. Once Temporal suggests
 * continue-as-new, checks run ten times less often. Near the limit they stop, to leave room for the approval, the final
 * recheck and the actions.
 */
function nextLook(policy: Policy): number {
  const { historyLength, historySize, continueAsNewSuggested } = workflowInfo();
  if (historyLength > 40_000 || historySize > 40e6) return Infinity;
  return Date.now() + policy.reobserveEveryMs * (continueAsNewSuggested ? 10 : 1);
}

const noMoreLooks =
  'The history of this run is nearly full, so the cluster is not rechecked until the plan is approved.';

/** Returns what ends the wait, or text to log. Empty text means that the displayed plan still applies. */
function meaningOf(
  result: NonNullable<Looking<Verdict>['result']>,
  stands: (seen: Proceed) => boolean,
  healthy: string,
): { overtaken?: AskOrEnd; text: string } {
  if ('failed' in result)
    return { text: `Could not recheck the cluster: ${describeFailure(result.failed).message}` };
  const { value: verdict } = result;
  if (verdict.kind === 'proceed') {
    if (stands(verdict)) return { text: '' };
    return { overtaken: { next: 'ask', proposal: verdict }, text: '' };
  }
  if (verdict.kind === 'refuse' && verdict.reason === healthy) {
    return { overtaken: end(resolved(verdict)), text: '' };
  }
  // Keep waiting: the node may return before anyone responds, and the cluster is rechecked after approval.
  return { text: `If the plan were approved now, no action would be taken. ${verdict.because}` };
}
