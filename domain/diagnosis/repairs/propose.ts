import type { ProgramFault } from '../../cluster/host/configuration.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { hasOwnFiles } from '../../platform/index.ts';
import { isCause } from '../causes/causes.ts';
import { whyNotWiped } from '../configuration/runtime-state.ts';
import type { Finding } from '../finding.ts';
import { hasKnownCorrection, isStoppedUnit } from './corrections.ts';
import { faultsIn } from './faults.ts';
import { rollbackBlockerOf, suspectFiles } from './rollback.ts';

export type ConfigurationRunbook = 'ConfigurationRepair' | 'ConfigurationRollback';

/** Names the runbook that repairs a failing program's configuration, or says why its files cannot be rolled back. */
export function withConfigurationRemedy(finding: Finding, observation: Observation): Finding {
  if (!isCause(finding) || finding.severity === 'info') return finding;
  // KubeletRestart would not enable the unit.
  const isDisabled = finding.misconfiguration?.kind === 'unit-disabled';
  if ('runbook' in finding.remedy && !isDisabled) return finding;
  const faults = observation.masters.flatMap((master) =>
    faultsIn(finding, master).map((fault) => ({ master, fault })),
  );
  const [runbook] = faults.flatMap(({ master, fault }) => runbookFor(master, fault, observation) ?? []);
  if (runbook) return { ...finding, remedy: { runbook, target: finding.node ?? observation.cluster } };
  const [blocker] = faults.flatMap(
    ({ master, fault }) => rollbackBlockerOf(master, suspectFiles(master, fault)) ?? [],
  );
  if (blocker === undefined || !hasOwnFiles(observation)) return finding;
  return { ...finding, fix: `No rollback is offered, because ${blocker}. ${finding.fix ?? ''}`.trim() };
}

/** A rollback is preferred to a correction, because it also restores other settings that the same edit removed. */
export function runbookFor(
  master: MasterObservation,
  fault: ProgramFault,
  observation: Observation,
): ConfigurationRunbook | undefined {
  if (!master.kubelet.known || master.kubelet.value.etcdWouldStartEmpty) return undefined;
  if (fault.reverts) return 'ConfigurationRollback';
  if (!valueOf(master.host)?.configuration) return undefined;
  if (!hasOwnFiles(observation))
    return needsNoEdit(master, fault, observation) ? 'ConfigurationRepair' : undefined;
  const files = suspectFiles(master, fault);
  if (files.length > 0 && rollbackBlockerOf(master, files) === undefined) return 'ConfigurationRollback';
  const found = fault.misconfiguration;
  return found && hasKnownCorrection(master, found, observation) ? 'ConfigurationRepair' : undefined;
}

/** These corrections leave the files of operators alone. */
function needsNoEdit(master: MasterObservation, fault: ProgramFault, observation: Observation): boolean {
  if (fault.misconfiguration?.kind !== 'storage-damaged') return isStoppedUnit(fault);
  return whyNotWiped(master, observation) === undefined;
}
