import { mayHaveMadeChanges } from '../../domain/run/outcome/run-effects.ts';
import type { RunState } from '../../domain/run/run.ts';
import { liveLine } from '../../lib/live-line.ts';
import { sleepUnlessAborted, untilAborted } from '../../lib/wait.ts';
import type { Context } from '../context.ts';
import { type CommandFailure, failure, isFailure } from '../failure.ts';
import type { Gateway, RunRef } from '../gateway.ts';
import { describeNoWorker } from '../render/no-worker.ts';
import {
  currentActivity,
  newEvents,
  renderPlanningWait,
  renderProgress,
  renderRun,
} from '../render/run/run.ts';
import { wrap } from '../render/text.ts';
import type { View } from '../render/view.ts';
import { cancelled } from '../terminal/interruptible.ts';
import { isText, printItem } from '../terminal/output.ts';
import { viewOf } from './run-view.ts';

interface WatchOptions {
  /** The last state shown. */
  from?: RunState | undefined;
  /** Condition for stopping before the run finishes. */
  until?: (state: RunState) => boolean;
  timeoutMs?: number | undefined;
  /** With `-o json|yaml`, prints each new state as a separate object. */
  stream?: boolean;
}

/**
 * Shows a run's progress until it finishes or `until` is true, and returns the last state. Redraws the steps in a
 * terminal, and otherwise prints one line per event. Ctrl-C and the timeout stop only the watching.
 */
export async function watchRun(
  context: Context,
  gateway: Gateway,
  run: RunRef,
  { from, until = () => false, timeoutMs, stream = false }: WatchOptions,
): Promise<RunState> {
  const { io, pollMs } = context;
  const deadline = timeoutMs === undefined ? [] : [AbortSignal.timeout(timeoutMs)];
  const signal = AbortSignal.any([io.signal, ...deadline]);
  const view = () => viewOf(context, gateway, run);
  const screen = isText(context)
    ? createTextScreen(context, view, from)
    : createStreamScreen(context, stream, from);
  try {
    for await (const polled of follow(gateway, run, pollMs, signal)) {
      if ('trouble' in polled) {
        screen.trouble(polled.trouble);
        continue;
      }
      const isLast = polled.state.outcome !== undefined || until(polled.state);
      await screen.show(polled.state, isLast, polled.noWorker);
      if (isLast) return polled.state;
    }
  } finally {
    screen.close();
  }
  const next = `The recovery continues. Run \`cpr watch ${run.cluster}\` to follow it.`;
  if (io.signal.aborted) throw cancelled('Stopped watching.', next);
  throw failure('TimedOut', { what: 'Stopped watching: --timeout expired.', next });
}

interface Screen {
  show(state: RunState, isLast: boolean, noWorker?: string): Promise<void>;
  /** Reports why the state is unavailable, once per reason. */
  trouble(sentence: string): void;
  close(): void;
}

function createStreamScreen(context: Context, stream: boolean, from: RunState | undefined): Screen {
  let last = JSON.stringify(from);
  return {
    close: () => {},
    trouble: () => {},
    async show(state) {
      const now = JSON.stringify(state);
      if (stream && now !== last) await printItem(context, { data: state, text: () => '' });
      last = now;
    },
  };
}

function createTextScreen({ io }: Context, view: () => View, from: RunState | undefined): Screen {
  const line = liveLine(io, true);
  let last = from;
  let trouble: string | undefined;
  const close = line.redraw(() =>
    [last ? liveText(last, view()) : '… loading', trouble && wrap(trouble)].filter(Boolean).join('\n'),
  );
  const report = (sentence: string | undefined) => {
    if (!io.live && sentence !== undefined && sentence !== trouble) line.printAbove(wrap(sentence));
    trouble = sentence;
  };
  return {
    close,
    trouble: report,
    async show(state, isLast, noWorker) {
      const lines = io.live ? permanentText(last, state, isLast, view()) : newEvents(last, state, view());
      report(isLast ? undefined : noWorker);
      last = state;
      if (lines.length > 0) line.printAbove(lines.join('\n'));
    },
  };
}

/** The redrawn text: the current activity until execution starts, then the steps. */
function liveText(state: RunState, view: View): string {
  const isActing = state.steps.length > 0 && state.phase !== 'waiting-for-approval';
  return isActing
    ? renderRun(state, { ...view, wide: false })
    : `… ${renderPlanningWait(state, view) || currentActivity(state, view.now)}`;
}

/** Text that stays on screen: a plan to review, or the steps of a finished run. The caller prints the rest. */
function permanentText(before: RunState | undefined, state: RunState, isLast: boolean, view: View): string[] {
  if (state.outcome) return mayHaveMadeChanges(state) ? [`${renderProgress(state, view)}\n`] : [];
  const isNewApprovalRequest = state.phase === 'waiting-for-approval' && state.gate?.id !== before?.gate?.id;
  return isNewApprovalRequest && !isLast ? [`${renderRun(state, view)}\n`] : [];
}

/** The state of a run, or why it is currently unavailable. The run continues either way. */
type PollResult = { state: RunState; noWorker?: string | undefined } | { trouble: string };

const POLLS_PER_WORKER_CHECK = 20;

/**
 * Polls a run until it finishes or `signal` is aborted. An unresponsive worker or server is reported, not thrown: the
 * run continues where it left off when they return.
 */
async function* follow(
  gateway: Gateway,
  run: RunRef,
  pollMs: number,
  signal: AbortSignal,
): AsyncGenerator<PollResult> {
  let noWorker: string | undefined;
  for (let count = 0; !signal.aborted; count++) {
    const polled = await untilAborted(poll(gateway, run), signal);
    if (!polled) return;
    yield { ...polled, noWorker };
    if ('state' in polled && polled.state.outcome) return;
    // Any worker can answer the query, so check separately that a worker serves the run's cluster.
    if ('trouble' in polled) noWorker = undefined;
    else if (noWorker !== undefined || count % POLLS_PER_WORKER_CHECK === 0) {
      const missing = await untilAborted(gateway.missingWorkers([run.cluster]), signal);
      const text = missing && describeNoWorker(missing);
      noWorker = text && `${text.what}. ${text.next}`;
    }
    await sleepUnlessAborted(pollMs, signal);
  }
}

async function poll(gateway: Gateway, run: RunRef): Promise<PollResult> {
  try {
    return { state: await gateway.state(run) };
  } catch (error) {
    if (isFailure(error, 'TemporalUnreachable')) return unavailable(error);
    return await handleFailedQuery(gateway, run, error);
  }
}

/** The query failed: the run has closed, no worker is running, or the run is broken. */
async function handleFailedQuery(gateway: Gateway, run: RunRef, error: unknown): Promise<PollResult> {
  try {
    const newest = await gateway.newestRun(run.cluster);
    // Temporal stores the result of a closed run, so reading it needs no worker.
    if (newest?.runId === run.runId && newest.status !== 'RUNNING')
      return { state: (await gateway.result(run)).state };
  } catch (later) {
    if (isFailure(later, 'TemporalUnreachable')) return unavailable(later);
    throw later;
  }
  if (isFailure(error, 'NoWorker')) return unavailable(error);
  throw error;
}

function unavailable({ code, text }: CommandFailure): PollResult {
  const next = code === 'TemporalUnreachable' ? 'No progress is lost. Retrying.' : text.next;
  return { trouble: `${text.what} ${next ?? ''}`.trim() };
}
