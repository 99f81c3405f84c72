import type { Step } from '../../run/step.ts';
import { pausingSteps } from '../../run/steps/remediators.ts';
import { copyOffNode, snapshot } from '../../run/steps/snapshot.ts';
import type { ReplacementParameters } from './parameters.ts';

/** The steps that both platforms have. */

export type CommonStepId = 'snapshot' | 'copy-off-node' | 'pause-remediators' | 'resume-remediators';

export type ReplacementStep<Id extends string = string> = Step<{ pins: ReplacementParameters }, Id>;

export const snapshotSteps: ReplacementStep<CommonStepId>[] = [
  { ...snapshot, alsoRuns: ['read-members.sh'] },
  // No data is moved or deleted, so a cluster without storage for copies is not refused.
  { ...copyOffNode, when: ({ pins: params }) => params.recipient !== '' },
];

export const { pauseRemediators, resumeRemediators } = pausingSteps<{ pins: ReplacementParameters }>({
  paused: 'paused by this run',
  pause: () => ({
    sentence: 'Pause health checks that might start the old machine or reboot the new one',
    undo: 'resume only these health checks',
    proof: 'each health check is paused',
  }),
  resume: () => ({
    sentence: 'Resume health checks that this run paused',
    undo: 'not needed: they were active before',
    proof: 'no health check is still paused by this run',
    skipMeans: 'the health checks stay paused until you resume them',
  }),
});
