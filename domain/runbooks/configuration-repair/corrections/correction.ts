import type { Misconfiguration } from '../../../cluster/host/configuration.ts';
import type { MasterObservation, Observation } from '../../../cluster/observation.ts';
import { configurationOf } from '../../../diagnosis/configuration/units.ts';
import type { Change } from '../../../run/plan.ts';
import { faultsFor } from '../../../run/scripted/configuration.ts';
import type { ScriptStep } from '../../../run/scripted/definition.ts';
import { isFreeingSpace } from '../free-space.ts';

export interface Correction extends Pick<ScriptStep, 'id' | 'title' | 'script'> {
  undo: string;
  /** Undefined if the master does not need it. */
  plan: (master: MasterObservation, observation: Observation) => PlannedCorrection | undefined;
}

export interface PlannedCorrection {
  /** Completes "On master-0, …". */
  action: string;
  impact: string;
  files: string[];
  args: string[];
  changes: Change[];
}

const faultsToCorrect = faultsFor('ConfigurationRepair');

export function faultsOn(master: MasterObservation, observation: Observation) {
  return isFreeingSpace(master) ? [] : faultsToCorrect(master, observation);
}

export const startsPods = 'The kubelet starts the pods of the node. Running containers keep running.';

export function ofKind<Kind extends Misconfiguration['kind']>(
  master: MasterObservation,
  observation: Observation,
  ...kinds: Kind[]
) {
  return faultsOn(master, observation)
    .map(({ misconfiguration }) => misconfiguration)
    .filter((found): found is Misconfiguration & { kind: Kind } =>
      kinds.some((kind) => kind === found?.kind),
    );
}

export function edit(
  master: MasterObservation,
  args: [edit: string, subject: string, programs: string],
  files: string[],
  to: string,
) {
  const hashed = files.map((file) => withHash(master, file));
  return {
    files,
    args: [...args, ...hashed.flat()],
    changes: hashed.map(([what, from]) => ({ what, from, to })),
  };
}

/** The preflight check refuses a file without a hash. */
export function withHash(master: MasterObservation, file: string): [file: string, sha256: string] {
  return [file, configurationOf(master)?.files?.[file] ?? 'unknown'];
}
