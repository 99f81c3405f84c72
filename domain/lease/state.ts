import { code, list, safe } from '../pages/markdown.ts';
import { fieldsOf, timeOf } from '../people/input.ts';
import { excerpt } from '../text.ts';
import {
  isLeaseTarget,
  isRetiredTarget,
  type Lease,
  leaseTargets,
  longestLeaseMs,
  openTargets,
  watchdogId,
} from './lease.ts';

export interface LeaseEnd {
  outcome: 'restored' | 'already-gone' | 'foreign';
  changed: boolean;
  /** The key is still set because cpr does not own it. It needs manual review. */
  keyRemains: boolean;
  sentence: string;
  /** What was found instead of the override's value. */
  evidence: string[];
}

/** Input of the workflow `OverrideLease`. */
export interface LeaseRequest extends Omit<Lease, 'id'> {
  cluster: string;
  /** Why the override is ending. Set by a watchdog that continues as new. */
  because?: LeaseEnding;
  /** Delay before rechecking after finding nothing to revert. The default and maximum is 30 seconds. */
  lookAgainMs?: number;
}

export const leaseEndings = ['released', 'deadline', 'owner-over', 'cancelled'] as const;

export type LeaseEnding = (typeof leaseEndings)[number];

/** The result of the `state` query and of the workflow. */
export interface LeaseState extends Lease {
  cluster: string;
  phase: 'watching' | 'putting-back' | 'looking-again' | 'over';
  because?: LeaseEnding;
  /** Why the last revert attempt failed. */
  lastError?: string;
  end?: LeaseEnd;
}

/** `now`: milliseconds since the epoch. */
export function judgeLeaseRequest(
  input: unknown,
  workflowId: string,
  now: number,
): LeaseRequest | { wrong: string } {
  const fields = fieldsOf(input) ?? {};
  const { cluster, target, deadline, because, lookAgainMs } = fields;
  const owner = ownerIn(fields['owner']);
  if (!isName(cluster)) return { wrong: '"cluster" must be a name' };
  if (workflowId !== watchdogId(cluster))
    return { wrong: `expected workflow ID ${watchdogId(cluster)}, got ${workflowId}` };
  if (!isLeaseTarget(target))
    return { wrong: `"target" must be one of ${Object.keys(openTargets).join(', ')}` };
  if (!owner) return { wrong: '"owner" must name a workflow and its run' };
  const ends = timeOf(deadline);
  if (ends === undefined) return { wrong: `"deadline" must be an ISO 8601 time, got ${excerpt(deadline)}` };
  if (ends > now + longestLeaseMs)
    return { wrong: `"deadline" must be within ${longestLeaseMs / 60_000} minutes` };
  const ending = leaseEndings.find((known) => known === because);
  return {
    cluster,
    target,
    owner,
    deadline: new Date(ends).toISOString(),
    ...(ending === undefined ? {} : { because: ending }),
    ...(typeof lookAgainMs === 'number' && lookAgainMs >= 0 && lookAgainMs <= 30_000 ? { lookAgainMs } : {}),
  };
}

/** Why this request cannot create an override. A request that only continues as new to revert has `because` set. */
export function objectionToNewLease({ target, because }: LeaseRequest): string | undefined {
  if (because !== undefined || !isRetiredTarget(target)) return undefined;
  return `"${target}" is retired: no new override can be created for it`;
}

function ownerIn(input: unknown): Lease['owner'] | undefined {
  const { workflow, run } = fieldsOf(input) ?? {};
  return isName(workflow) && isName(run) ? { workflow, run } : undefined;
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.trim() !== '' && value.length <= 1000;
}

const endings: Record<LeaseEnding, string> = {
  released: 'the owning run no longer needs it',
  deadline: 'its deadline passed',
  'owner-over': 'the owning run finished',
  cancelled: 'cancellation was requested',
};

/** Rendered in the Web UI under "Current details". */
export function renderLease(state: LeaseState): string {
  const { key, object } = leaseTargets[state.target];
  const { end, because, lastError } = state;
  const why = because === undefined ? '' : ` because ${endings[because]}`;
  const phase: Record<LeaseState['phase'], string> = {
    watching: 'set or about to be set for a run; reverted at the deadline or as soon as that run finishes',
    'putting-back': `**reverting**${why}`,
    'looking-again': `ending${why}; nothing to revert, but rechecking in case a delayed attempt still sets it`,
    over: end?.keyRemains === true ? `**manual action required**; ended${why}` : `ended${why}`,
  };
  const facts = [
    `Setting: ${code(key)} in ${code(object)}`,
    `Owner: ${code(state.owner.workflow, 200)}, run ${code(state.owner.run, 80)}`,
    `Deadline: ${code(state.deadline)}`,
  ];
  const trouble =
    end === undefined && lastError !== undefined
      ? [`The revert has not succeeded yet and is retried indefinitely: ${safe(lastError, 600)}`]
      : [];
  const result =
    end === undefined ? [] : [safe(end.sentence, 600), list(end.evidence.map((one) => safe(one, 400)))];
  const hint =
    state.phase === 'watching'
      ? ['To revert now: **Send a Signal** named `released`, with no input. No approval is required.']
      : [];
  return [
    `## Temporary override on ${safe(state.cluster, 80)}: ${phase[state.phase]}`,
    list(facts),
    ...trouble,
    ...result,
    ...hint,
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}
