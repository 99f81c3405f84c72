import { awaitBrake, readBrake } from '../../../activities/temporal/pause.ts';
import { recoveryHistory } from '../../../activities/temporal/recovery-history.ts';
import { awaitRunOver } from '../../../activities/temporal/run-over.ts';

/** The activities that read Temporal and no cluster: a simulated cluster is served with the real ones. */
export const temporalActivities = { recoveryHistory, awaitRunOver, readBrake, awaitBrake };
