import { advanceIncident, type AdvanceIncidentInput } from '../../../domain/incidents/advance.ts';
import { reportCheck, reportNotice } from './incident.ts';
import { awaitBrake, readBrake } from './pause.ts';
import { readRequestedCheck, recoveryHistory } from './recovery-history.ts';
import { readRunEnd } from './run-end.ts';
import { awaitRunOver } from './run-over.ts';

export const runHistoryActivities = {
  recoveryHistory,
  awaitRunOver,
  readBrake,
  awaitBrake,
  reportCheck,
  reportNotice,
  advanceIncident: async (input: AdvanceIncidentInput) => advanceIncident(input),
  readRequestedCheck,
  readRunEnd,
};
