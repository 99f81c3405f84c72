import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { condition, log, ParentClosePolicy, startChild } from '@temporalio/workflow';
import { refuseUnrepairable } from '../../../domain/run/decide.ts';
import type { Proceed, Refuse, Verdict } from '../../../domain/run/verdict.ts';
import type { TerminationWatchInput } from '../../messages.ts';
import { unlessAborted } from '../../temporal/background-task.ts';
import { describeFailure } from '../../temporal/failures.ts';
import { throttledInterval } from '../../temporal/history-limits.ts';
import { isSince050, patchedBefore050 } from '../../temporal/patches.ts';
import type { Pace, Planner } from '../definition.ts';
import {
  type AskOrEnd,
  end,
  observationFailed,
  refused,
  resolved,
  stopped,
  waitTimedOut,
} from '../endings.ts';
import { holdWhilePaused } from '../execute/hold.ts';
import { type Ending, isAborted, logEvent, type Run } from '../run.ts';
import { observe } from './observe-run.ts';

/** A `wait` condition clears within minutes or not at all, and each observation grows the history. */
const defaultPace: Pace = { everyMs: 10_000, atMostMs: 10 * 60_000 };

interface Waiting {
  since: number;
  /** The last reason logged, so that it is not repeated at every observation. */
  lastLogged: string;
  /** A `wait` verdict has identified the fault. */
  hasSeenFault: boolean;
  /** The number of consecutive refusals treated as transient. */
  transientRefusals: number;
  pace: Pace;
}

/** Observes and decides until there is a proposal or a reason to end. */
export async function evaluate(planner: Planner, run: Run): Promise<AskOrEnd> {
  const waiting: Waiting = {
    since: Date.now(),
    lastLogged: '',
    hasSeenFault: false,
    transientRefusals: 0,
    pace: defaultPace,
  };
  for (;;) {
    const seen = await observeOnce(planner, run);
    if ('ending' in seen) return end(seen.ending);
    const { verdict } = seen;
    run.state.verdict = verdict;
    if (verdict.kind !== 'refuse') watchTermination(run);
    if (verdict.kind === 'proceed') return { next: 'ask', proposal: verdict };
    if (verdict.kind === 'refuse' && !mayBeTransient(planner, run, verdict, waiting))
      return end(endingFor(planner, run, verdict, waiting.hasSeenFault));
    if (verdict.kind === 'refuse') waiting.transientRefusals += 1;
    // An intermittent refusal must not shorten an hour-long wait to minutes.
    else
      Object.assign(waiting, {
        hasSeenFault: true,
        transientRefusals: 0,
        pace: planner.pace?.() ?? defaultPace,
      });
    if (Date.now() > waiting.since + waiting.pace.atMostMs) return end(waitTimedOut(verdict));
    logOnce(run, waiting, verdict);
    await waitBeforeRecheck(run, waiting.pace.everyMs);
  }
}

function logOnce(run: Run, waiting: Waiting, verdict: Exclude<Verdict, Proceed>): void {
  const reason = `${verdict.kind} ${verdict.reason}`;
  if (reason !== waiting.lastLogged) logEvent(run, `Rechecking: ${verdict.because}`);
  waiting.lastLogged = reason;
}

async function observeOnce(planner: Planner, run: Run): Promise<{ verdict: Verdict } | { ending: Ending }> {
  try {
    const seen = await unlessAborted(run, () => observe(planner, run));
    if (isAborted(run) || !seen) return { ending: stopped(run.state, run.stop!) };
    const { unrepairable } = run.request;
    if (!unrepairable) return { verdict: seen.value };
    run.state.verdict = refuseUnrepairable(planner.runbook, seen.value, unrepairable);
    return { ending: refused(run.state.verdict) };
  } catch (error) {
    return { ending: observationFailed(run.request.cluster, describeFailure(error).message) };
  }
}

/** Observes again after a pause, because the last observation may be hours old. */
export async function evaluateUnpaused(planner: Planner, run: Run): Promise<AskOrEnd> {
  for (;;) {
    const evaluation = await evaluate(planner, run);
    if (evaluation.next === 'end') return evaluation;
    const held = await holdWhilePaused(run);
    if (held === 'not' || (held === 'not-needed' && !isAborted(run))) return evaluation;
  }
}

/**
 * Once a plan has been shown or the run has waited, a transient fault (a lost packet, a Lease changing holders, an API
 * server restart) must not end the run. It observes up to three times, also if the first observation was incomplete.
 */
function mayBeTransient(
  { runbook }: Planner,
  run: Run,
  { reason }: Refuse,
  { hasSeenFault, transientRefusals }: Waiting,
): boolean {
  const { reobserve } = runbook.refusals[reason] ?? {};
  if (transientRefusals >= 2 || reobserve === undefined) return false;
  // Earlier releases ended a run as soon as one observation showed no fault.
  if (reason === runbook.healthyRefusal && !isSince050()) return false;
  if (run.state.gate !== undefined || reobserve === 'always') return true;
  return reobserve === 'was-seen' && hasSeenFault;
}

/** If the run observed the fault earlier, a "healthy" refusal means that the fault has cleared. */
function endingFor({ runbook }: Planner, run: Run, verdict: Refuse, hasSeenFault: boolean): Ending {
  const isGone = verdict.reason === runbook.healthyRefusal && (run.state.gate !== undefined || hasSeenFault);
  return isGone ? resolved(verdict) : refused(verdict);
}

async function waitBeforeRecheck(run: Run, everyMs: number): Promise<void> {
  const pause = throttledInterval(Math.min(run.policy.reobserveEveryMs, everyMs));
  await condition(() => isAborted(run), pause, { summary: 'Waiting to recheck' });
}

/** Starts `TerminationWatch` once, if there is anyone to notify or a report to archive. Never delays the run. */
function watchTermination(run: Run): void {
  const { notify: names = [], keepReports: keepReport } = run.policy;
  if (run.isWatched || run.request.dryRun || (names.length === 0 && !keepReport)) return;
  if (!patchedBefore050('termination-watch')) return;
  run.isWatched = true;
  const { cluster, firstRun, workflow } = run.state;
  const input: TerminationWatchInput = { cluster, firstRun, names, ...(keepReport && { keepReport }) };
  startChild('TerminationWatch', {
    workflowId: `termination/${cluster}/${run.runId}`,
    args: [input],
    parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
    staticSummary: `Report it if ${workflow} is terminated`,
  }).catch((error: unknown) => {
    // After a reset, the earlier watch is still running.
    if (error instanceof WorkflowExecutionAlreadyStartedError) return;
    log.warn(`A termination of this run would not be reported: ${describeFailure(error).message}`, {
      cluster,
    });
  });
}
