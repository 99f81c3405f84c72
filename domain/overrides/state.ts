import { fieldsOf, timeOf } from '../approvals/input.ts';
import { ifDefined } from '../if-defined.ts';
import { code, list, paragraphs, safe } from '../pages/markdown.ts';
import { excerpt } from '../text.ts';
import {
  activeTargets,
  isOverrideTarget,
  isRetiredTarget,
  maxOverrideMs,
  type Override,
  overrideTargets,
  watchdogId,
} from './override.ts';

export interface OverrideEnd {
  outcome: 'restored' | 'already-gone' | 'foreign';
  changed: boolean;
  /** The key is still set because cpr does not own it. It needs manual review. */
  keyRemains: boolean;
  sentence: string;
  /** What was found instead of the override's value. */
  evidence: string[];
}

/** Input of the workflow `OverrideLease`. */
export interface OverrideRequest extends Omit<Override, 'id'> {
  cluster: string;
  /** Why the override is ending. Set by a watchdog that continues as new. */
  because?: OverrideEndReason;
  /** Delay before rechecking after finding nothing to revert. The default and maximum is 30 seconds. */
  lookAgainMs?: number;
}

const overrideEndReasons = ['released', 'deadline', 'owner-over', 'cancelled'] as const;

export type OverrideEndReason = (typeof overrideEndReasons)[number];

/** The result of the `state` query and of the workflow. */
export interface OverrideState extends Override {
  cluster: string;
  phase: 'watching' | 'putting-back' | 'looking-again' | 'over';
  because?: OverrideEndReason;
  /** Why the last revert attempt failed. */
  lastError?: string;
  end?: OverrideEnd;
}

/** `now`: milliseconds since the epoch. */
export function parseOverrideRequest(
  input: unknown,
  workflowId: string,
  now: number,
): OverrideRequest | { wrong: string } {
  const fields = fieldsOf(input) ?? {};
  const { cluster, target, deadline, because, lookAgainMs } = fields;
  const owner = ownerIn(fields['owner']);
  if (!isName(cluster)) return { wrong: '"cluster" must be a name' };
  if (workflowId !== watchdogId(cluster))
    return { wrong: `expected workflow ID ${watchdogId(cluster)}, got ${workflowId}` };
  if (!isOverrideTarget(target))
    return { wrong: `"target" must be one of ${Object.keys(activeTargets).join(', ')}` };
  if (!owner) return { wrong: '"owner" must name a workflow and its run' };
  const ends = timeOf(deadline);
  if (ends === undefined) return { wrong: `"deadline" must be an ISO 8601 time, got ${excerpt(deadline)}` };
  if (ends > now + maxOverrideMs)
    return { wrong: `"deadline" must be within ${maxOverrideMs / 60_000} minutes` };
  const ending = overrideEndReasons.find((known) => known === because);
  return {
    cluster,
    target,
    owner,
    deadline: new Date(ends).toISOString(),
    ...ifDefined({ because: ending }),
    ...(typeof lookAgainMs === 'number' && lookAgainMs >= 0 && lookAgainMs <= 30_000 ? { lookAgainMs } : {}),
  };
}

/** Why this request cannot create an override. A request that only continues as new to revert has `because` set. */
export function checkNewOverride({ target, because }: OverrideRequest): string | undefined {
  if (because !== undefined || !isRetiredTarget(target)) return undefined;
  return `"${target}" is retired: no new override can be created for it`;
}

function ownerIn(input: unknown): Override['owner'] | undefined {
  const { workflow, run } = fieldsOf(input) ?? {};
  return isName(workflow) && isName(run) ? { workflow, run } : undefined;
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.trim() !== '' && value.length <= 1000;
}

const endReasonDescriptions: Record<OverrideEndReason, string> = {
  released: 'the owning run no longer needs it',
  deadline: 'its deadline passed',
  'owner-over': 'the owning run finished',
  cancelled: 'cancellation was requested',
};

/** Rendered in the Web UI under "Current details". */
export function renderOverride(state: OverrideState): string {
  const { key, object } = overrideTargets[state.target];
  const { end, because, lastError } = state;
  const why = because === undefined ? '' : ` because ${endReasonDescriptions[because]}`;
  const phase: Record<OverrideState['phase'], string> = {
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
  return paragraphs(
    `## Temporary override on ${safe(state.cluster, 80)}: ${phase[state.phase]}`,
    list(facts),
    !end &&
      lastError !== undefined &&
      `The revert has not succeeded yet and is retried indefinitely: ${safe(lastError, 600)}`,
    end && paragraphs(safe(end.sentence, 600), list(end.evidence.map((one) => safe(one, 400)))),
    state.phase === 'watching' &&
      'To revert now: **More Actions → Send a Signal** named `released`, with no input. No approval is required.',
  );
}
