import type { StepState } from '../../../domain/run/run.ts';

/** One phase of a run, in milliseconds. */
export interface Share {
  phase: string;
  run: number;
  /** The time spent by etcd, the operator or the kubelet. */
  others: number;
  own: number;
  /** The time of the same action in a script without checks, if there is one. */
  bare?: number;
}

/** What the watcher observed. Times are Unix milliseconds; undefined if the event never happened. */
export interface Seen {
  /** The first time after `since` that the member was a voter serving quorum reads. */
  voterAt: (since: number) => number | undefined;
  /** The time from which all members stayed such voters and the operator stayed settled. */
  wholeAt: () => number | undefined;
}

export interface RunTimes {
  /** When the approval was accepted and when the run finished, in Unix milliseconds. */
  voted: number;
  ended: number;
  steps: Pick<StepState, 'id' | 'startedAt' | 'endedAt'>[];
}

/**
 * Splits the time from approval to completion into phases. For an action, the external share is the script's time; for
 * a wait, it is the time until the watcher saw the result. The idle soak time is a separate row.
 */
export function sharesOf(
  { voted, ended, steps }: RunTimes,
  bare: ReadonlyMap<string, number>,
  { seen, soakMs }: { seen: Seen; soakMs: number },
): Share[] {
  let last = voted;
  let between = 0;
  const rows: Share[] = [];
  for (const { id, startedAt = '', endedAt = '' } of steps) {
    const [began, done] = [Date.parse(startedAt), Date.parse(endedAt)];
    if (rows.length === 0) rows.push(overheadShare('approval to the first step', began - last));
    else between += began - last;
    last = done;
    rows.push(...rowsOf({ id, began, done }, bare, { seen, soakMs }));
  }
  const onlyInScript = [...bare]
    .filter(([id]) => !steps.some((step) => step.id === id))
    .map(([id, ms]) => ({ phase: `script only: ${id}`, run: 0, others: 0, own: 0, bare: ms }));
  return [...rows, overheadShare('between and after the steps', between + ended - last), ...onlyInScript];
}

function rowsOf(
  { id, began, done }: { id: string; began: number; done: number },
  bare: ReadonlyMap<string, number>,
  { seen, soakMs }: { seen: Seen; soakMs: number },
): Share[] {
  const run = done - began;
  const script = bare.get(id);
  const row = (others: number, whole = run): Share => {
    const theirs = Math.min(Math.max(0, others), whole);
    const share = { phase: id, run: whole, others: theirs, own: whole - theirs };
    return script === undefined ? share : { ...share, bare: script };
  };
  if (id === 'await-voter') return [row((seen.voterAt(began) ?? Number.NaN) - began)];
  if (id !== 'verify') return [row(script ?? 0)];
  const soak = { phase: 'soak time (from the policy)', run: soakMs, others: 0, own: 0 };
  return [row((seen.wholeAt() ?? Number.NaN) - began, run - soakMs), soak];
}

function overheadShare(phase: string, run: number): Share {
  return { phase, run, others: 0, own: run };
}
