import { spaceForCopy } from '../../backups/source.ts';
import { isV6 } from '../../cluster/etcd/addresses.ts';
import {
  type MasterSettings,
  minorOf,
  type NewMachine,
  secondAddresses,
} from '../../cluster/host/new-machine.ts';
import { evidenceFrom } from '../../cluster/reading.ts';
import { formatDuration, listOf, sizeOf } from '../../text.ts';
import { type PreflightFailure, preflightFailure, type Refusal } from '../refusals.ts';

export const newMachineRefusals = {
  MachineNotBlank: {
    nextStep:
      'Check that you named the right machine. Only if nothing on it is needed, run `sudo kubeadm reset` there, empty its etcd data directory, and try again.',
  },
  VersionMismatch: {
    nextStep: 'Install kubeadm and the kubelet of that version on the machine, then try again.',
  },
  ImageMissing: {
    nextStep: 'Give the machine access to the registry, or import the images. Then try again.',
  },
  MachineNotPrepared: { nextStep: 'Correct that on the machine, then try again.', reobserve: 'was-shown' },
} satisfies Record<string, Refusal>;

type Failure = PreflightFailure<keyof typeof newMachineRefusals>;

/** Working clusters often ignore these kubeadm preflight checks, so a failure is only a warning in the plan. */
const advisoryChecks = new Set(['SystemVerification', 'NumCPU', 'Mem']);
/** kubeadm backdates certificates by five minutes. */
const MAX_SKEW_MS = 4 * 60_000;

/** Whether the machine can run a control plane with these settings, and a database of this size. */
export function checkNewMachine(
  machine: NewMachine,
  settings: MasterSettings,
  databaseBytes: number,
): Failure | undefined {
  const name = `the machine ${machine.hostname}`;
  const outdated = Object.entries(machine.versions).filter(
    ([, version]) => minorOf(version) !== minorOf(settings.version),
  );
  const checks: [Failure['reason'], string, string[]][] = [
    ['MachineNotBlank', 'belongs to a cluster or holds etcd data', machine.state],
    [
      'MachineNotPrepared',
      'lacks programs',
      machine.missingPrograms.map((program) => `${program} is not installed`),
    ],
    [
      'VersionMismatch',
      `does not have the cluster's Kubernetes version, ${settings.version}`,
      outdated.map(([program, version]) => `${program} is ${version || 'of an unknown version'}`),
    ],
    ['ImageMissing', 'lacks images of the control plane', machine.missingImages],
    ['MachineNotPrepared', 'cannot run the control plane', problemsOf(machine, settings, databaseBytes)],
  ];
  const [reason, because, facts = []] = checks.find((check) => check[2].length > 0) ?? [];
  return (
    reason &&
    preflightFailure(
      reason,
      withFacts(`${name} ${because}`, facts),
      evidenceFrom(`${machine.hostname}: inspect-machine.sh`, facts),
    )
  );
}

/** Appends the first facts to the sentence. They say what to correct, and evidence is not shown by default. */
export function withFacts(sentence: string, facts: string[]): string {
  const more = facts.length > 3 ? `; and ${facts.length - 3} more` : '';
  return `${sentence}: ${facts.slice(0, 3).join('; ')}${more}`;
}

function problemsOf(machine: NewMachine, settings: MasterSettings, databaseBytes: number): string[] {
  const { runtimeError, freeBytes, clockAheadMs } = machine;
  const needed = 2 * spaceForCopy(databaseBytes);
  return [
    runtimeError !== undefined && `the container runtime does not respond: ${runtimeError}`,
    ...kubeletProblemsOf(machine, settings),
    freeBytes < needed &&
      `${settings.directories.data} has ${sizeOf(freeBytes)} free, and needs ${sizeOf(needed)}`,
    Math.abs(clockAheadMs) > MAX_SKEW_MS && `its clock is off by ${formatDuration(Math.abs(clockAheadMs))}`,
    machine.ports[settings.endpoint] === 'unresolved' &&
      `the API endpoint ${settings.endpoint} does not resolve: add it to DNS or /etc/hosts`,
    ...machine.missingPaths.map((path) => `${path} is missing`),
    ...machine.preflight
      .filter(({ check }) => !isIgnored(check))
      .map(({ check, message }) => `kubeadm's check ${check} fails: ${message}`),
  ].filter((problem) => problem !== false);
}

/** What would keep a kubelet with the cluster's configuration from working on the machine. */
function kubeletProblemsOf(machine: NewMachine, settings: MasterSettings): (string | false)[] {
  const { cgroupDriver = settings.cgroupDriver } = machine;
  const second = secondAddresses(machine, settings);
  const missingFamily = isV6(settings.address) ? 4 : 6;
  return [
    cgroupDriver !== settings.cgroupDriver &&
      `the cluster's kubelets use the ${settings.cgroupDriver} cgroup driver: set SystemdCgroup = ${settings.cgroupDriver === 'systemd'} in /etc/containerd/config.toml, and restart containerd`,
    machine.hasCgroupV1 === true &&
      settings.needsCgroupV2 === true &&
      "it uses cgroup v1, on which the cluster's kubelets do not start: boot it with systemd.unified_cgroup_hierarchy=1",
    settings.needsSecondAddress === true &&
      second.length !== 1 &&
      `the cluster is dual-stack, so it needs exactly one IPv${missingFamily} address, but has ${listOf(second) || 'none'}`,
    machine.hasSwap &&
      !settings.allowsSwap &&
      'swap is on: run `sudo swapoff -a`, and remove it from /etc/fstab',
  ];
}

/** kubeadm's `DirAvailable` checks are ignored because cpr has its own, which accepts `lost+found`. */
function isIgnored(check: string): boolean {
  return advisoryChecks.has(check) || check.startsWith('DirAvailable-');
}

export function preflightWarnings({ preflight }: NewMachine): string[] {
  const names = new Set(preflight.map(({ check }) => check)).intersection(advisoryChecks);
  return [...names].map((check) => `The machine fails kubeadm's ${check} check, which is ignored.`);
}
