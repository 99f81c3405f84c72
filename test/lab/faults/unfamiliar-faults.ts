import type { ScriptedFault } from './scripted-fault.ts';
import { API_FAULTS } from './unfamiliar-api-faults.ts';
import { NODE_FAULTS } from './unfamiliar-node-faults.ts';

/** Production faults that were chosen without knowledge of the diagnosis, to measure how well it generalizes. */
export const UNFAMILIAR_FAULTS: readonly ScriptedFault[] = [...NODE_FAULTS, ...API_FAULTS];
