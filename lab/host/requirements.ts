import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { mustRun, run } from '../../lib/process.ts';
import { during, type Progress } from '../../lib/progress.ts';
import { kernelProblem } from './kernel.ts';
import { aptProxies } from './proxies.ts';

/** The host properties that the checks use. Tests pass a fake. */
export interface Machine {
  platform: NodeJS.Platform;
  /** User ID, or -1 if the platform has none. */
  uid: number;
  has(command: string): boolean;
  /** Needs root, and takes about 50 ms. */
  kernelProblem(): string | undefined;
}

export interface HostCommand {
  command: string;
  /** The Debian package that provides the command. */
  package: string;
  why: string;
}

/** Commands that the lab runs on the host. Missing ones are installed with apt-get. */
export const LAB_COMMANDS: readonly HostCommand[] = [
  { command: 'ip', package: 'iproute2', why: "for the nodes' network" },
  { command: 'unshare', package: 'util-linux', why: "for the nodes' namespaces" },
  { command: 'nsenter', package: 'util-linux', why: "for the nodes' namespaces" },
  { command: 'sysctl', package: 'procps', why: "for the nodes' network settings" },
  { command: 'setpriv', package: 'util-linux', why: 'to stop the child processes of a killed command' },
  { command: 'mount', package: 'mount', why: "for the nodes' file systems" },
  { command: 'ssh', package: 'openssh-client', why: 'to reach the nodes' },
  { command: 'ssh-keygen', package: 'openssh-client', why: "for the nodes' keys" },
  { command: 'perl', package: 'perl', why: 'for mmdebstrap, which builds the node root file system' },
  { command: 'tar', package: 'tar', why: 'for container images' },
];

/** Why this machine cannot run the lab, and how to fix it. Undefined if it can. */
export function hostProblem(machine: Machine): { what: string; next: string } | undefined {
  if (machine.platform !== 'linux')
    return {
      what: `The lab requires Linux, but this is ${machine.platform}.`,
      next: 'Use a Linux machine or virtual machine.',
    };
  if (!machine.has('apt-get'))
    return {
      what: 'The lab requires Debian or Ubuntu, for apt-get.',
      next: 'Use a Debian or Ubuntu machine or virtual machine.',
    };
  if (machine.uid !== 0)
    return {
      what: 'The lab requires root, for namespaces and mounts.',
      next: 'Run the same command as root (sudo -EH env "PATH=$PATH" …).',
    };
  const problem = machine.kernelProblem();
  if (problem === undefined) return undefined;
  return {
    what: `The lab cannot run here, because ${problem}.`,
    next: "Use a machine or virtual machine with its distribution's own kernel, outside any container.",
  };
}

export function unsupportedHostReason(machine: Machine): string | undefined {
  const problem = hostProblem(machine);
  return problem && `${problem.what} ${problem.next}`;
}

/** The Debian package of each missing command, and why it is needed. */
export function missingPackages(
  machine: Machine,
  commands: readonly HostCommand[] = LAB_COMMANDS,
): Map<string, string> {
  const missing = commands.filter(({ command }) => !machine.has(command));
  return new Map(missing.map(({ command, package: name, why }) => [name, `${command} ${why}`]));
}

/** Error message for a machine without apt-get. */
export function cannotInstall(missing: ReadonlyMap<string, string>): string {
  const what = [...missing].map(([name, why]) => `${why} (Debian package ${name})`).join(', ');
  return `Missing: ${what}. apt-get is not available. Install the missing commands manually, then run the same command again.`;
}

/** Installs the Debian packages for missing `commands`. Needs root only if a command is missing. */
export async function ensureCommands(
  commands: readonly HostCommand[],
  progress: Progress,
  signal?: AbortSignal,
): Promise<void> {
  const machine = thisMachine();
  const missing = missingPackages(machine, commands);
  if (missing.size === 0) return;
  if (!machine.has('apt-get')) throw new Error(cannotInstall(missing));
  await installPackages([...missing.keys()], progress, signal);
}

async function installPackages(
  packages: readonly string[],
  progress: Progress,
  signal?: AbortSignal,
): Promise<void> {
  const apt = ['apt-get', '-qq', '-o', 'Dpkg::Use-Pty=0', '-o', 'DPkg::Lock::Timeout=120'];
  const install = [...apt, 'install', '--yes', '--no-install-recommends', ...packages];
  const options = { env: { ...aptProxies(), DEBIAN_FRONTEND: 'noninteractive' }, signal };
  await during(
    progress,
    `Installing ${packages.join(', ')}`,
    async (step) => {
      if ((await run(install, options)).code === 0) return;
      // The package lists may be missing or stale.
      step.update('refreshing the package lists');
      await mustRun([...apt, 'update'], options);
      await mustRun(install, options);
    },
    { usually: '20 s' },
  );
}

export function thisMachine(): Machine {
  return { platform: process.platform, uid: process.getuid?.() ?? -1, has: isOnPath, kernelProblem };
}

/** Also searches the sbin directories, which are often not on PATH but are available to root's processes. */
function isOnPath(command: string): boolean {
  const dirs = (process.env['PATH'] ?? '').split(delimiter).concat('/usr/sbin', '/sbin');
  return dirs.some((dir) => {
    try {
      accessSync(join(dir, command), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
