import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import type { PlannedCorrection } from './correction.ts';
import { addHost, configureContainerd, disableSwap, startUnits } from './host.ts';
import { removeFlag, resetCheckpoint, setNodeName, useNodeResolver } from './kubelet.ts';
import { mountFile, moveCopies, removeGates } from './pods.ts';

/**
 * The corrections in the order of their steps. The node name comes first, because the other scripts refuse to run on a
 * machine whose name does not match.
 */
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
