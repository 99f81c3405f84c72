import type { RunState } from '../../domain/run/run.ts';
import { cut, formatDuration } from '../../domain/text.ts';
import { timeLeft } from './approval-request.ts';
import { eventLine } from './run.ts';
import { titleOfStep, waitingLines } from './steps.ts';
import { oneLine, PAGE_WIDTH, printable } from './text.ts';
import type { View } from './view.ts';

/** The timeline events added since `before`, or all events if `before` is undefined. */
export function newEvents(before: RunState | undefined, after: RunState, view: View): string[] {
  // Compare from the end: a very long timeline is truncated in the middle.
  const seen = before?.timeline.at(-1);
  const { timeline } = after;
  const last = seen ? timeline.findLastIndex(({ at, text }) => at === seen.at && text === seen.text) : -1;
  const events = timeline.slice(last + 1).map(({ at, text }) => eventLine(at, text, view));
  return [...events, ...newWaits(before, after, view), ...planChanges(before, after)];
}

/** Conditions that differ only in a counter or a time are printed once. */
function newWaits(before: RunState | undefined, after: RunState, view: View): string[] {
  const known = new Set(before?.steps.flatMap(waitingLines).map(withoutNumbers));
  const fresh = after.steps.flatMap(waitingLines).filter((line) => !known.has(withoutNumbers(line)));
  return fresh.map((line) => eventLine(new Date(view.now).toISOString(), line, view));
}

function withoutNumbers(line: string): string {
  return line.replaceAll(/(?<![a-z]-)\d+/g, '');
}

/** The line-by-line diff against the previous plan. */
function planChanges(before: RunState | undefined, after: RunState): string[] {
  const fresh = (after.drifts ?? []).slice(before?.drifts?.length ?? 0);
  return fresh.flatMap(({ lines }) => lines.map((line) => cut(`    ${printable(line)}`, PAGE_WIDTH)));
}

export function currentActivity(state: RunState, now: number): string {
  if (state.paused) return `paused by ${oneLine(state.paused.by)}, waiting for cpr resume`;
  if (state.blocked) return 'a step failed, waiting for cpr resolve';
  if (state.phase === 'waiting-for-approval' && state.gate) {
    return `waiting for approval, ${timeLeft(state.gate, now)} left`;
  }
  const running = state.steps.find((step) => step.state === 'running');
  if (running?.startedAt)
    return `${titleOfStep(state, running)}, ${formatDuration(now - Date.parse(running.startedAt))}`;
  return activities[state.phase] ?? state.phase;
}

const activities: Partial<Record<RunState['phase'], string>> = {
  observing: 'inspecting the cluster',
  closed: 'checking for other faults',
  deciding: 'planning',
};
