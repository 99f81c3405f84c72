import { alertOf } from '../notifications/faults.ts';
import type { IncidentState, TrackedRun } from './incident.ts';

/** As 0.3.0 stored it: a fault with a recovery had no alert, and each wait of a run had one. */
export interface Format3State extends Omit<IncidentState, 'alerts' | 'runs'> {
  runs: (TrackedRun & { alerts: string[] })[];
  toResolve: string[];
}

/** The open alerts keep their keys, so that an upgrade neither pages again nor leaves one behind. */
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
