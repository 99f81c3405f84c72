import { alertOf } from '../notifications/faults.ts';
import type { IncidentState, TrackedRun } from './incident.ts';

/**
 * The state as release 0.3.0 stored it. There, a fault with a recovery had no alert of its own, and a run opened an
 * alert each time it waited for a person.
 */
export interface Format3State extends Omit<IncidentState, 'alerts' | 'runs'> {
  runs: (TrackedRun & { alerts: string[] })[];
  toResolve: string[];
}

/** Open alerts keep their keys, so that an upgrade neither pages anyone again nor leaves an alert unresolved. */
export function migrate(stored: IncidentState | Format3State): IncidentState {
  if ('alerts' in stored) return stored;
  const { toResolve, runs, ...state } = stored;
  for (const fault of state.faults)
    if (fault.reported === 'directly') fault.alert = alertOf(state.cluster, fault);
  const keys = [
    ...state.faults.flatMap(({ alert }) => alert ?? []),
    ...runs.flatMap(({ alerts }) => alerts),
    ...toResolve,
  ];
  return {
    ...state,
    runs: runs.map(({ alerts, ...run }) => {
      const alert = alerts.at(-1);
      return Object.assign(run, alert !== undefined && { alert, waitingSince: state.heardAt });
    }),
    alerts: keys.map((key) => ({ key, severity: 'critical' })),
  };
}
