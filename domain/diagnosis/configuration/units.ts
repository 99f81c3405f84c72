import type { HostConfiguration, UnitMisconfiguration } from '../../cluster/host/configuration.ts';
import type { HostUnit } from '../../cluster/host/host.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { platformOf } from '../../platform/index.ts';
import type { OnPlatform } from '../../platform/platform.ts';
import { shellWord } from '../../shell.ts';
import { listOf } from '../../text.ts';
import type { Explanation, Occurrence } from '../definition.ts';

/** Compares the state and errors of the kubelet and the container runtime with their configuration. */

export function configurationOf({ host }: MasterObservation): HostConfiguration | undefined {
  return valueOf(host)?.configuration;
}

/** Whether an error names this flag, and not one that only starts like it. Go's own parser prints one dash. */
export function namesFlag(error: string, flag: string): boolean {
  return (error.match(/(?<![\w-])--?[a-z][\w-]*/gi) ?? []).some(
    (word) => word.replace(/^--?/, '--').replaceAll('_', '-') === flag,
  );
}

export function unknownGateIn(error: string): string | undefined {
  return /unrecognized feature gate: ([A-Za-z\d]+)/.exec(error)?.[1];
}

/** Whether the unit should start at boot by itself, and does not. */
export function isWronglyDisabled(
  master: MasterObservation,
  program: 'kubelet' | 'runtime',
  on: OnPlatform,
): boolean {
  const isExpected = program === 'runtime' && platformOf(on).kubeletStartsRuntime;
  return configurationOf(master)?.[program].unitFile === 'disabled' && !isExpected;
}

export function explainStoppedUnit(
  master: MasterObservation,
  program: 'kubelet' | 'runtime',
  on: OnPlatform,
): Explanation {
  const unit = valueOf(master.host)?.units[program].name ?? program;
  const state = configurationOf(master)?.[program].unitFile;
  const isOff = state === 'masked' || isWronglyDisabled(master, program, on);
  const off = state === 'masked' ? 'unit-masked' : 'unit-disabled';
  const misconfiguration: UnitMisconfiguration = { kind: isOff ? off : 'unit-stopped', unit };
  const subject = program === 'kubelet' ? 'the kubelet' : 'the container runtime';
  const unitState = isOff ? `stopped and ${state}` : 'stopped';
  const atBoot = isOff ? `, and ${unit}.service is ${state}, so it does not start at boot` : '';
  const start = isOff ? `sudo systemctl enable --now ${unit}` : `sudo systemctl start ${unit}`;
  return {
    misconfiguration,
    headline: `${master.name}'s ${unit} is ${unitState}`,
    sentence: `${subject} on ${master.name} is not running${atBoot}`,
    fix: 'Start it, unless it was stopped on purpose.',
    commands: state === 'masked' ? [`sudo systemctl unmask ${unit}`, start] : [start],
  };
}

export function explainMissingRuntimeUnit(master: MasterObservation): Partial<Explanation> {
  const unit = valueOf(master.host)?.units.runtime.name;
  return {
    sentence: `the container runtime on ${master.name} does not respond, and systemd has no unit ${unit}.service`,
    fix: 'Reinstall the package of the container runtime. If its unit has another name, restart that unit.',
  };
}

export function explainKubeletExit(master: MasterObservation, error: string): Explanation | undefined {
  const { swap = [], kubelet } = configurationOf(master) ?? {};
  if (swap.length > 0 && /\bswap on\b/.test(error))
    return {
      misconfiguration: { kind: 'swap-enabled', devices: swap },
      headline: `${master.name}'s kubelet cannot start: swap is on`,
      sentence: `swap is enabled on ${master.name} (${listOf(swap)}), and the kubelet is configured not to run with swap`,
      fix: 'Turn swap off, and remove it from /etc/fstab so that it stays off after a reboot.',
      commands: ['sudo swapoff -a', 'sudoedit /etc/fstab'],
    };
  const gate = unknownGateIn(error);
  if (gate && kubelet?.configFile)
    return {
      misconfiguration: { kind: 'unit-gate-unknown', unit: 'kubelet', gate },
      headline: `${master.name}'s kubelet rejects a feature gate`,
      sentence: `the kubelet on ${master.name} has no feature gate ${gate}, but its configuration sets it`,
      ...editAndRestart('Remove it from featureGates or --feature-gates', kubelet.configFile, 'kubelet'),
    };
  const setting = kubelet?.flags?.findLast(({ flag }) => namesFlag(error, flag));
  if (!setting) return explainCheckpoint(master, error) ?? explainConfigError(master, 'kubelet', error);
  const { flag, file } = setting;
  return {
    misconfiguration: { kind: 'unit-flag-rejected', unit: 'kubelet', flag, file },
    headline: `${master.name}'s kubelet rejects one of its flags`,
    sentence: `the kubelet on ${master.name} rejects the flag ${flag}, which is set in ${file}`,
    fix: 'Remove or correct the flag, then restart the kubelet.',
    commands: [
      `sudoedit ${shellWord(file)}`,
      'sudo systemctl daemon-reload',
      'sudo systemctl restart kubelet',
    ],
  };
}

/** The kubelet rejects a checkpoint after its policy has changed, or after a power loss while it wrote the file. */
function explainCheckpoint({ name }: MasterObservation, error: string): Explanation | undefined {
  const [, file] = /checkpoint file \\*"(\/[^"\\]+_state)\b/.exec(error) ?? [];
  if (file === undefined) return undefined;
  return {
    misconfiguration: { kind: 'checkpoint-rejected', unit: 'kubelet', file },
    headline: `${name}'s kubelet rejects its checkpoint`,
    sentence: `the kubelet on ${name} exits at every start, because ${file} is damaged, or was written by another version or under another policy`,
    fix: 'Remove the file, and restart the kubelet.',
    commands: [`sudo mv -i ${shellWord(file)} /var/tmp/`, 'sudo systemctl restart kubelet'],
  };
}

export function explainConfigError(
  master: MasterObservation,
  program: 'kubelet' | 'runtime',
  error: string,
): Explanation | undefined {
  const unit = valueOf(master.host)?.units[program].name;
  const file = configurationOf(master)?.[program].configFile;
  if (!unit || !file) return undefined;
  if (
    !error.includes(file) &&
    !/validate kubelet configuration|invalid plugin config|invalid disabled plugin/.test(error)
  )
    return undefined;
  const problem = error.includes('no such file') ? 'missing' : 'invalid';
  return {
    misconfiguration: { kind: 'unit-config-invalid', unit, file },
    headline: `${master.name}'s ${unit} cannot load its configuration`,
    sentence: `on ${master.name}, ${unit} exits at every start, because ${file} is ${problem}`,
    ...editAndRestart('Correct or restore the file', file, unit),
  };
}

/** Settings with which the runtime runs, but cannot run pods. */
export function explainRunningRuntime(master: MasterObservation): Explanation | undefined {
  const { runtime, kubelet } = configurationOf(master) ?? {};
  const { configFile: file, cgroupDriver, isCriDisabled } = runtime ?? {};
  const unit = 'containerd';
  if (!file || !kubelet) return undefined;
  // If the runtime still lists containers, it has not loaded the changed file yet.
  if (isCriDisabled && !valueOf(master.programs)?.containers)
    return {
      misconfiguration: { kind: 'cri-disabled', unit, file },
      headline: `containerd on ${master.name} has its CRI plugin disabled`,
      sentence: `on ${master.name}, disabled_plugins in ${file} lists the CRI plugin, without which the kubelet cannot run pods`,
      ...editAndRestart('Restore your configuration, or remove the plugin from disabled_plugins', file, unit),
    };
  const wanted = kubelet.cgroupDriver;
  if (!cgroupDriver || !wanted || cgroupDriver === wanted || !showsDriverMismatch(master)) return undefined;
  return {
    misconfiguration: { kind: 'cgroup-driver-mismatch', unit, file, kubelet: wanted, runtime: cgroupDriver },
    headline: `the cgroup drivers on ${master.name} do not match`,
    sentence: `on ${master.name}, the kubelet is configured with the cgroup driver ${wanted}, but containerd with ${cgroupDriver}, so pods do not start or keep being stopped`,
    ...editAndRestart(`Set SystemdCgroup = ${wanted === 'systemd'} in runc's options`, file, unit),
  };
}

/**
 * Different drivers in the two configuration files are not enough, because a recent kubelet takes the driver from the
 * runtime. In a real mismatch, runc rejects the cgroup path, or pods keep being stopped, including an etcd that has no
 * error of its own.
 */
function showsDriverMismatch({ programs }: MasterObservation): boolean {
  const { errors = [], containers = [] } = valueOf(programs) ?? {};
  const isStopped = containers.some(
    ({ name, running, restarts, lastExit }) =>
      name === 'etcd' && !running && restarts >= 2 && lastExit?.code === 0,
  );
  const isBackingOff = errors.some(({ message, ongoing }) => ongoing && message.includes('CrashLoopBackOff'));
  return (
    (isStopped && isBackingOff) ||
    errors.some(({ message, ongoing }) => ongoing && /cgroupsPath|systemd cgroups/.test(message))
  );
}

export function explainStaticPodPath(master: MasterObservation): Explanation | undefined {
  const { kubelet, manifestDirectory: expected } = configurationOf(master) ?? {};
  const { configFile: file, staticPodPath: path } = kubelet ?? {};
  if (!file || !path || !expected || path === expected) return undefined;
  return {
    misconfiguration: { kind: 'static-pod-path', file, path, expected },
    headline: `${master.name}'s kubelet reads the wrong manifest directory`,
    sentence: `on ${master.name}, staticPodPath in ${file} is ${path} instead of ${expected}`,
    ...editAndRestart('Correct staticPodPath', file, 'kubelet'),
  };
}

/** kubeadm points the kubelet to systemd-resolved's file, which exists only while that service runs. */
export function explainResolvConf(master: MasterObservation): Explanation | undefined {
  const file = configurationOf(master)?.kubelet.configFile;
  const [path] = (valueOf(master.programs)?.errors ?? []).flatMap(
    ({ message, ongoing }) =>
      (ongoing && /sandbox config.*open (\/\S*resolv\S*): no such file/.exec(message)?.[1]) || [],
  );
  if (!file || !path) return undefined;
  return {
    misconfiguration: { kind: 'resolv-conf-missing', unit: 'kubelet', file, path },
    headline: `${master.name}'s kubelet lacks its DNS configuration`,
    sentence: `the kubelet on ${master.name} cannot create pods, because its resolvConf, ${path}, does not exist`,
    ...editAndRestart(
      'Start the service that writes it, such as systemd-resolved, or correct resolvConf',
      file,
      'kubelet',
    ),
  };
}

function editAndRestart(change: string, file: string, unit: string): Pick<Explanation, 'fix' | 'commands'> {
  return {
    fix: `${change}, then restart ${unit}.`,
    commands: [`sudoedit ${shellWord(file)}`, `sudo systemctl restart ${unit}`],
  };
}

/**
 * Explains a kubelet that exited because it started before the container runtime. This is common during a boot, because
 * kubeadm does not order the two units.
 */
export function explainEarlyStart(
  master: MasterObservation,
  { restarts, error = '' }: HostUnit,
): Partial<Occurrence> | undefined {
  const runtimeResponds = valueOf(master.programs)?.containers !== undefined;
  if (restarts > 0 || !runtimeResponds || !/dial unix \S+: connect: /.test(error)) return undefined;
  return {
    headline: `${master.name}'s kubelet is about to restart`,
    sentence: `the kubelet on ${master.name} exited once, because it could not connect to the container runtime, which now responds`,
    fix: 'Wait for systemd to restart the kubelet, then diagnose again.',
    commands: ['systemctl status kubelet'],
    endsByItself: true,
  };
}
