import { awaitBrake, readBrake } from '../../../activities/temporal/pause.ts';
import { recoveryHistory } from '../../../activities/temporal/recovery-history.ts';
import { awaitRunOver } from '../../../activities/temporal/run-over.ts';

/** Activities that read only from Temporal. Simulated clusters use the real implementations. */
export const temporalActivities = { recoveryHistory, awaitRunOver, readBrake, awaitBrake };
