import { includesHost, isV6 } from '../../cluster/etcd/addresses.ts';
import { dayMs, signerOf, warningDays } from '../../cluster/host/kubeadm-certificates.ts';
import { type NewMachine, withSecondAddress } from '../../cluster/host/new-machine.ts';
import { evidenceFrom } from '../../cluster/reading.ts';
import { onPlatform } from '../../platform/index.ts';
import { newMasterProof } from '../../run/postconditions/new-master.ts';
import {
  checkNewMachine,
  newMachineRefusals,
  preflightWarnings,
  withFacts,
} from '../../run/preflight/new-machine.ts';
import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinScripts, planSteps, scriptsOf } from '../../run/step.ts';
import { type Decision, propose, type Refuse } from '../../run/verdict.ts';
import { listOf } from '../../text.ts';
import { type BackupContents, type RebuildObservation, signsOfLife } from './observation.ts';
import type { RebuildParameters, RebuildPlan } from './parameters.ts';
import { rebuildSteps } from './steps.ts';

export const rebuildRefusals = {
  ...commonRefusals,
  ...newMachineRefusals,
  MachineNotBlank: {
    nextStep: `If it is a master of this cluster, remove \`--from\` to repair it. ${newMachineRefusals.MachineNotBlank.nextStep}`,
  },
  NoBackupGiven: { nextStep: 'Run `cpr rescue HOST --from BACKUP --backup-key FILE`.' },
  BackupCannotRebuild: {
    nextStep: 'Restore it manually, and issue the certificates with your own CA: see `cpr explain backups`.',
  },
  OldControlPlaneResponds: {
    nextStep:
      'A rebuild would create a second cluster. Run `cpr rescue` on an old master instead, whose data is newer than the backup. To rebuild anyway, power off every old master first.',
  },
} satisfies Record<string, Refusal>;

const { refuse, refuseFor } = createRefusers(rebuildRefusals);

export function decideRebuild({
  observation,
  runId,
  scripts,
  now,
}: DecisionInput<RebuildObservation>): Decision<RebuildPlan> {
  const {
    cluster,
    backup,
    masters: [master],
  } = observation;
  if (!backup || !master) return refuse('NoBackupGiven', 'a rebuild needs a backup and its key', []);
  const { name, entry, machine: reading } = master;
  if (!reading.known)
    return refuse('NodeUnreachable', `the machine could not be inspected: ${reading.why}`, [
      { fact: reading.why, source: reading.source },
    ]);
  const machine = reading.value;
  const address = chooseAddress(backup, machine);
  const refusal = checkAuthorities(backup, now) ?? checkMachine(backup, machine, address);
  if (refusal) return refusal;
  const { settings, time, snapshot, filesSha256, node } = backup;
  const params: RebuildParameters = {
    runId,
    scripts: pinScripts(scripts, scriptsOf(rebuildSteps)),
    ...onPlatform(observation),
    machine: {
      name,
      id: machine.id,
      address,
      ...withSecondAddress(machine, settings),
      entry: { ...entry, address },
      directories: settings.directories,
    },
    backup: { name: backup.name, time, snapshot, filesSha256, node },
    hostname: machine.hostname,
    oldAddress: settings.address,
    endpoint: settings.endpoint,
    renew: endingWithin(backup, Object.keys(signerOf), now, warningDays),
    warnings: preflightWarnings(machine),
  };
  const plan: RebuildPlan = {
    runbook: 'ControlPlaneRebuild',
    cluster,
    target: name,
    because: `No master of ${cluster} responds, and the machine at ${address} is blank.`,
    steps: planSteps(rebuildSteps, { pins: params }, name),
    proof: [newMasterProof],
    residualRisk: [
      'Persistent volumes and cloud resources keep their current state, which may not match the restored objects.',
    ],
    pins: params,
  };
  return propose(
    plan,
    evidenceFrom(
      reading.source,
      Object.entries(machine.ports).map(([port, state]) => `${port}: ${state}`),
    ),
  );
}

/** Prefers an address that the worker nodes or the load balancer already use. Empty if there is no clear choice. */
function chooseAddress(
  { settings, members }: BackupContents,
  { addresses, sourceAddress }: NewMachine,
): string {
  const known = [settings.address, ...members.map(({ address }) => address)].find((one) =>
    includesHost(addresses, one),
  );
  const [only = '', another] = addresses.filter((one) => isV6(one) === isV6(settings.address));
  return known ?? (sourceAddress || (another === undefined ? only : ''));
}

function endingWithin({ expiry }: BackupContents, roles: string[], now: string, days: number): string[] {
  return roles.filter((role) => Date.parse(expiry[role] ?? '') < Date.parse(now) + days * dayMs);
}

function checkAuthorities(backup: BackupContents, now: string): Refuse | undefined {
  const facts = [
    ...backup.externalCas.map((role) => `the key of ${role} is not in the backup`),
    ...endingWithin(backup, [...new Set(Object.values(signerOf))], now, 1).map(
      (role) => `${role} is valid only until ${backup.expiry[role]}`,
    ),
  ];
  return facts.length === 0
    ? undefined
    : refuse(
        'BackupCannotRebuild',
        withFacts("the backup's CAs cannot issue certificates", facts),
        evidenceFrom(backup.name, facts),
      );
}

function checkMachine(
  { settings, snapshot }: BackupContents,
  machine: NewMachine,
  address: string,
): Refuse | undefined {
  const failure = checkNewMachine(machine, settings, snapshot.bytes);
  if (failure) return refuseFor(failure);
  const signs = signsOfLife(machine.ports, settings);
  if (signs.length > 0)
    return refuse(
      'OldControlPlaneResponds',
      withFacts('the old control plane still responds', signs),
      evidenceFrom(`probed from ${machine.hostname}`, signs),
    );
  if (address !== '') return undefined;
  const fact = `it has ${listOf(machine.addresses) || 'no address'}, and no route to ${settings.address}`;
  return refuse(
    'MachineNotPrepared',
    `the machine's address is ambiguous: ${fact}`,
    evidenceFrom(machine.hostname, [fact]),
  );
}
