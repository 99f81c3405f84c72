import { labelOf } from '../../domain/pages/labels.ts';
import { commandOf } from '../../domain/pages/next-steps.ts';
import type { OutcomeStatus, RunState } from '../../domain/run/run.ts';
import { renderPlanOf } from './plan.ts';
import { renderRun, renderWait } from './run.ts';
import type { View } from './view.ts';

/** The final state that a command shows: waiting for approval (with the plan), blocked, or finished. */
export function renderEnd(state: RunState, view: View): string {
  const { outcome, phase } = state;
  // Without configured approvals, show the plan so that it can be carried out manually.
  if (phase === 'waiting-for-approval' || outcome?.reason === 'ApprovalsNotConfigured')
    return `${renderPlanOf(state, view)}\n\n${renderWait(state, view)}`;
  if (!outcome) return renderRun(state, view);
  const { status } = outcome;
  if (status === 'dry-run') {
    return `${renderPlanOf(state, view)}\n\nDry run: nothing was changed and no approval was requested. To start:\n  ${commandOf(state)}`;
  }
  if (status === 'refused') return renderWait(state, view);
  return `${headOf(state, status, view)}\n${renderWait(state, view)}`;
}

function headOf({ cluster }: RunState, status: OutcomeStatus, { style }: View): string {
  const paint = status === 'healed' || status === 'resolved' ? style.green : style.yellow;
  return `${style.bold(cluster)}: ${paint(labelOf(status))}`;
}
