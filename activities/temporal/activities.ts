import { advanceIncident } from '../../domain/incidents/advance.ts';
import type { RunHistoryActivities } from '../contract.ts';
import { reportCheck, reportNotice } from './incident.ts';
import { awaitBrake, readBrake } from './pause.ts';
import { recoveryHistory } from './recovery-history.ts';
import { readRequestedCheck } from './requested-check.ts';
import { readRunEnd } from './run-end.ts';
import { awaitRunOver } from './run-over.ts';

export const runHistoryActivities: RunHistoryActivities = {
  recoveryHistory,
  awaitRunOver,
  readBrake,
  awaitBrake,
  reportCheck,
  reportNotice,
  advanceIncident: async (question) => advanceIncident(question),
  readRequestedCheck,
  readRunEnd,
};
