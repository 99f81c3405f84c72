import type { RemediatorPin } from '../../cluster/platform-view.ts';
import type { RunPins } from '../plan.ts';
import type { Step, StepText } from '../step.ts';
import type { RemediatorActs } from './acts.ts';
import { remediatorName, standsAs } from './pausing.ts';

interface Found {
  pins: RunPins & { remediators?: RemediatorPin[] };
}

interface PausingStage {
  plan: { cluster: string; pins: Found['pins'] };
  do: { [Name in keyof RemediatorActs]: RemediatorActs[Name] };
}

/** Runbook-specific plan text, which becomes part of approved plans. */
interface Words<F extends Found> {
  /** The state after pausing: `paused by this run`. */
  paused: string;
  pause: (found: F) => Omit<StepText, 'changes'>;
  resume: (found: F) => Omit<StepText, 'changes'>;
}

/** Two steps that wrap a runbook's own: they pause and later resume anything that might reboot or replace a master. */
export function pausingSteps<F extends Found>({ paused, pause, resume }: Words<F>) {
  const needed = ({ pins }: F) => (pins.remediators ?? []).length > 0;
  const mine = ({ plan: { cluster, pins } }: PausingStage) => ({
    cluster,
    pins: { runId: pins.runId, remediators: pins.remediators ?? [] },
  });
  const resumeAll = (stage: PausingStage) => stage.do.resumeRemediators(mine(stage));
  const pauseRemediators: Step<F, PausingStage> = {
    id: 'pause-remediators',
    title: 'Pause health checks',
    needed,
    text: (found) => ({
      ...pause(found),
      changes: (found.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: standsAs(one, found.pins.runId),
        to: paused,
      })),
    }),
    act: (stage) => stage.do.pauseRemediators(mine(stage)),
    undo: resumeAll,
    undoAfterReturn: true,
  };
  const resumeRemediators: Step<F, PausingStage> = {
    id: 'resume-remediators',
    title: 'Resume health checks',
    needed,
    text: (found) => ({
      ...resume(found),
      changes: (found.pins.remediators ?? []).map((one) => ({
        what: remediatorName(one),
        from: paused,
        to: 'active',
      })),
    }),
    act: resumeAll,
  };
  return { pauseRemediators, resumeRemediators };
}
