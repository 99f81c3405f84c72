import type { ApprovalRequest } from '../approvals/approval.ts';
import type { RunState } from '../run/run.ts';
import { clock } from './markdown.ts';
import { titleOf } from './summaries.ts';

/** Where an open run is, such as "step 5 of 9 (Wait for the API)". Undefined before its first step. */
export function currentStepOf({ plan, steps, outcome }: RunState): string | undefined {
  if (outcome || steps.every(({ startedAt }) => startedAt === undefined)) return undefined;
  const active = steps.findIndex(({ state }) => state === 'running' || state === 'blocked');
  const index = active >= 0 ? active : steps.findIndex(({ state }) => state === 'pending');
  const step = steps[index];
  return step && `step ${index + 1} of ${steps.length} (${plan ? titleOf(plan, step.id) : step.id})`;
}

function describePointOfNoReturn({ plan, pastPointOfNoReturn: past }: RunState): string {
  if (past) return `The point of no return was passed at ${clock(past.at)} UTC.`;
  return plan?.steps.some(({ pointOfNoReturn }) => pointOfNoReturn)
    ? 'The point of no return has not been passed.'
    : '';
}

/** Where the run is, and whether it can still be rolled back. */
export function describeProgress(state: RunState): string | undefined {
  const step = currentStepOf(state);
  return step && `At ${step}. ${describePointOfNoReturn(state)}`.trim();
}

/** Why a run asks for an approval that it already had. */
export function describeRepeatedRequest(request: ApprovalRequest | undefined): string {
  const { askedAgainBecause, continuesRun } = request ?? {};
  if (askedAgainBecause === undefined) return '';
  const reason = `A new approval is needed: ${askedAgainBecause}.`;
  return continuesRun
    ? `${reason} The plan is partly executed, and continues where it stopped. Without the approval, the step waits for a decision.`
    : reason;
}

export function describeInterruptions({ interruptions = [], steps }: RunState): string | undefined {
  const periods = interruptions.map(({ from, to }) => {
    const index = steps.findLastIndex(({ startedAt }) => startedAt !== undefined && startedAt <= to);
    return `${clock(from)} and ${clock(to)} UTC (${index < 0 ? 'before the first step' : `step ${index + 1}`})`;
  });
  return periods.length === 0
    ? undefined
    : `A worker stopped or was missing between ${periods.join(', and between ')}.`;
}
