import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import type { PlannedCorrection } from './correction.ts';
import { addHost, configureContainerd, disableSwap, startUnits } from './host.ts';
import { removeFlag, resetCheckpoint, setNodeName, useNodeResolver } from './kubelet.ts';
import { mountFile, moveCopies, removeGates } from './pods.ts';

/** In the order of their steps. The name is first, because the other scripts refuse a machine with another one. */
export const corrections = [
  setNodeName,
  configureContainerd,
  disableSwap,
  removeFlag,
  removeGates,
  useNodeResolver,
  resetCheckpoint,
  addHost,
  mountFile,
  moveCopies,
  startUnits,
];

export function correctionsOn(master: MasterObservation, observation: Observation): PlannedCorrection[] {
  return corrections.flatMap(({ plan }) => plan(master, observation) ?? []);
}
