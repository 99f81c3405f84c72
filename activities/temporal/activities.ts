import type { RunHistoryActivities } from '../contract.ts';
import { awaitBrake, readBrake } from './pause.ts';
import { recoveryHistory } from './recovery-history.ts';
import { awaitRunOver } from './run-over.ts';

export const runHistoryActivities: RunHistoryActivities = {
  recoveryHistory,
  awaitRunOver,
  readBrake,
  awaitBrake,
};
