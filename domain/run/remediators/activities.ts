import type { PlannedRemediator } from '../../cluster/platform-view.ts';
import type { ActivityResult } from '../activities.ts';

/** Health checks that might replace or reboot a master are paused while a runbook repairs one. */
export interface RemediatorActivities {
  /**
   * Pauses exactly the approved remediators on behalf of this run. A pause set externally or by an open run is left
   * unchanged. This run takes over a finished run's pause, since nothing else would lift it.
   */
  pauseRemediators(input: PauseInput): Promise<ActivityResult>;
  /** Lifts only this run's pauses. */
  resumeRemediators(input: PauseInput): Promise<ActivityResult>;
}

export interface PauseInput {
  cluster: string;
  pins: { runId: string; remediators: PlannedRemediator[] };
}
