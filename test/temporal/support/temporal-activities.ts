/** Activities that need only Temporal. Simulated clusters use the real implementations. */
export { runHistoryActivities as temporalActivities } from '../../../activities/engine/temporal/activities.ts';
