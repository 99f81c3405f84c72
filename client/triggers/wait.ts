import { missingApprovals } from '../../domain/approvals/approval.ts';
import { phases } from '../../domain/pages/run-summary.ts';
import type { RunState } from '../../domain/run/run.ts';
import { plural } from '../render/text.ts';

/** What an open run is waiting for, and the command to run next. */
export interface Wait {
  waitsFor: string;
  next: string;
}

/** `state` is undefined if no worker responded. */
export function waitOf(cluster: string, state: RunState | undefined): Wait {
  if (!state) return { waitsFor: 'unknown (no worker is responding)', next: `cpr status ${cluster}` };
  const { blocked, gate, paused, phase } = state;
  if (blocked)
    return {
      waitsFor: `a decision about step ${blocked.stepId}, which failed: ${blocked.error}`,
      next: `cpr status ${cluster}`,
    };
  if (phase === 'waiting-for-approval' && gate) {
    const approvals = plural(missingApprovals(gate), gate.mode === 'signed' ? 'signed approval' : 'approval');
    return { waitsFor: `${approvals} until ${gate.deadline}`, next: `cpr approve ${cluster}` };
  }
  if (paused)
    return {
      waitsFor: `recoveries to be resumed (paused by ${paused.by}: ${paused.reason})`,
      next: `cpr status ${cluster}`,
    };
  if (phase === 'closed')
    return {
      waitsFor: 'nothing (the recovery is finishing; the next command shows its outcome)',
      next: `cpr watch ${cluster}`,
    };
  const isPlanned = phase !== 'observing' && phase !== 'deciding';
  if (isPlanned)
    return { waitsFor: `nothing (the recovery is ${phases[phase]})`, next: `cpr watch ${cluster}` };
  return { waitsFor: 'the plan, then its approval', next: `cpr approve ${cluster}` };
}
