import { setHandler, workflowInfo } from '@temporalio/workflow';
import { type ApprovalRequest, rulesChanged } from '../../../domain/approvals/approval.ts';
import type { Policy } from '../../../domain/run/policy/policy.ts';
import type { Proceed, Verdict } from '../../../domain/run/verdict.ts';
import { excerpt, shortListOf } from '../../../domain/text.ts';
import { alertsResolvedSignal } from '../../messages.ts';
import { type BackgroundTask, startInBackground } from '../../temporal/background-task.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { isSince050 } from '../../temporal/patches.ts';
import type { Planner } from '../definition.ts';
import { type AskOrEnd, end, resolved } from '../endings.ts';
import { observeWhileWaiting } from '../observe/observe-run.ts';
import type { RecheckPlanResult } from '../observe/observer.ts';
import { logEvent, type Run } from '../run.ts';

type Seen = Verdict | RecheckPlanResult['verdict'];

interface ClusterMonitor {
  /** When the next check is due, in milliseconds since the epoch. Infinity while one is running. */
  dueAt: () => number;
  hasUpdate: () => boolean;
  /** Processes the latest result, starts the next check if due, and returns a value if the wait should end. */
  poll: () => AskOrEnd | undefined;
  stop: () => void;
}

/** Minimum interval between signal-triggered rechecks. The run also rechecks periodically. */
const pauseMs = 60_000;
const maxLoggedAlerts = 50;

/**
 * Rechecks the cluster periodically while waiting for approval. Checks run in the background, so that an unresponsive
 * cluster delays neither an approval nor the deadline.
 */
export function monitorCluster(
  planner: Planner,
  run: Run,
  { digest, plan }: Proceed,
  request: ApprovalRequest,
): ClusterMonitor {
  let dueAt = nextCheckAt(run.policy);
  let observation: BackgroundTask<Seen> | undefined;
  let lastLogged = '';
  const isRoutine = (seen: Seen) =>
    seen.kind === 'proceed'
      ? seen.digest === digest && rulesChanged(run.policy, plan, request) === undefined
      : seen.kind === 'wait' || seen.reason !== planner.runbook.healthyRefusal;
  const isRecheckRequested = () => run.recheckNow === true && dueAt !== Infinity;
  // Since 0.5.0, a check that is under way may be waiting to repeat itself.
  const mayRestart = () => !observation || isSince050();
  const isDue = () => (isRecheckRequested() && mayRestart()) || (!observation && Date.now() >= dueAt);
  return {
    dueAt: () => (observation ? Infinity : dueAt),
    hasUpdate: () => observation?.result !== undefined || (isRecheckRequested() && mayRestart()),
    stop: () => observation?.stop(),
    poll: () => {
      if (!observation?.result && isDue()) {
        delete run.recheckNow;
        observation?.stop();
        // After a logged problem, the next good result is news.
        const expected = { isRoutine, digest: lastLogged === '' ? digest : undefined };
        observation = startInBackground(() => observeWhileWaiting(planner, run, expected));
      }
      if (!observation?.result) return undefined;
      const { overtaken, text } = interpretResult(observation.result, isRoutine);
      // Log only changes, to keep the timeline readable.
      if (!overtaken && text !== lastLogged)
        logEvent(run, text === '' ? 'The displayed plan applies again' : text);
      lastLogged = text;
      observation = undefined;
      dueAt = nextCheckAt(run.policy);
      if (dueAt === Infinity) logEvent(run, historyFullMessage);
      return overtaken;
    },
  };
}

/**
 * Each check grows the history, and Temporal terminates a run at 51,200 events or 50 MB. Once Temporal suggests
 * continue-as-new, checks run ten times less often. Near the limit they stop, to leave room for the approval, the final
 * recheck and the actions.
 */
function nextCheckAt(policy: Policy): number {
  const { historyLength, historySize, continueAsNewSuggested } = workflowInfo();
  if (historyLength > 40_000 || historySize > 40e6) return Infinity;
  return Date.now() + policy.reobserveEveryMs * (continueAsNewSuggested ? 10 : 1);
}

const historyFullMessage =
  'The history of this run is nearly full, so the cluster is not rechecked until the plan is approved.';

/** Returns what ends the wait, or text to log. Empty text means that the displayed plan still applies. */
function interpretResult(
  result: NonNullable<BackgroundTask<Seen>['result']>,
  isRoutine: (seen: Seen) => boolean,
): { overtaken?: AskOrEnd; text: string } {
  if ('failed' in result)
    return { text: `Could not recheck the cluster: ${describeFailure(result.failed).message}` };
  const { value: verdict } = result;
  if ('evidence' in verdict && !isRoutine(verdict)) {
    if (verdict.kind === 'proceed') return { overtaken: { next: 'ask', proposal: verdict }, text: '' };
    if (verdict.kind === 'refuse') return { overtaken: end(resolved(verdict)), text: '' };
  }
  if (verdict.kind === 'proceed') return { text: '' };
  // Keep waiting: the node may return before anyone responds, and the cluster is rechecked after approval.
  return { text: `If the plan were approved now, no action would be taken. ${verdict.because}` };
}

/**
 * Resolved alerts do not show that the cluster is healthy, but they justify a recheck. A run waiting for approval
 * rechecks immediately and ends if the fault has cleared. Anyone may send this signal, because it does nothing else.
 */
export function listenForResolvedAlerts(run: Run): void {
  const logged = new Set<string>();
  let next = 0;
  setHandler(
    alertsResolvedSignal,
    (input) => {
      const sent: unknown[] = Array.isArray(input) ? input.slice(0, maxLoggedAlerts) : [];
      const names = [...new Set(sent.map((name) => excerpt(name)))].filter((name) => !logged.has(name));
      if (names.length > 0 && logged.size < maxLoggedAlerts) {
        for (const name of names) logged.add(name);
        logEvent(
          run,
          `Monitoring reports that ${shortListOf(names)} ${names.length === 1 ? 'is' : 'are'} resolved`,
        );
      }
      if (run.state.phase !== 'waiting-for-approval' || Date.now() < next) return;
      next = Date.now() + pauseMs;
      run.recheckNow = true;
    },
    {
      description:
        'Report resolved alerts: ["etcdMembersDown"]. A run that is waiting for approval then rechecks the cluster.',
    },
  );
}
