import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFoundations } from '../../../lab/base/foundations.ts';
import { ensureCommands } from '../../../lab/host/requirements.ts';
import { cacheDirectory } from '../../../lib/files.ts';
import { mustRun, run, type RunOptions } from '../../../lib/process.ts';
import { during, type Progress } from '../../../lib/progress.ts';
import { poll } from '../../../lib/wait.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { root } from '../../installed/support/install.ts';
import { DATA, ensureSystem, makeDataDisk } from './disks.ts';

const COMMANDS = [
  { command: 'qemu-system-x86_64', package: 'qemu-system-x86', why: 'for the virtual machine' },
  { command: 'mkfs.ext4', package: 'e2fsprogs', why: 'for its disks' },
];

/** Some virtual hosts have /dev/kvm without the processor's support, and Debian's kernel cannot boot with it. */
const hasKvm = existsSync('/dev/kvm') && /\b(vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8'));

/** Emulation is ten to twenty times slower than KVM. */
export const isEmulated = !hasKvm;

/**
 * Go programs wake up thousands of times a second, and an emulator is slowest at switching between them. Without this,
 * the control plane can saturate the machine and never recover. Every process in the lab inherits the setting.
 */
const COALESCE_TIMERS = 'echo 20000000 >/proc/$$/timerslack_ns';

export type Machine = ReturnType<typeof machineIn>;

/** Boots Debian with the built package and the lab's cache. It has no network but one forwarded loopback port. */
export async function startMachine(progress: Progress): Promise<Machine & AsyncDisposable> {
  await ensureCommands(COMMANDS, progress);
  const system = await ensureSystem({ progress });
  for (const platform of ['kubeadm', 'none'] as const) await ensureFoundations({ progress, platform });
  await using cleanups = new AsyncDisposableStack();
  // Not in /tmp, which is often in memory.
  const directory = await mkdtemp(join(cacheDirectory(), 'vm', 'run-'));
  cleanups.defer(() => rm(directory, { recursive: true }));
  const [port = 0] = await freePorts(1);
  await makeSshFiles(directory, port);
  await during(progress, 'data disk written', () => writeDataDisk(directory), { usually: '1 min' });

  const command = ['--pdeathsig=KILL', 'qemu-system-x86_64', ...qemuFlags(system, directory, port)];
  const qemu = spawn('setpriv', command, {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...process.env, TMPDIR: directory },
  });
  const exited = once(qemu, 'exit');
  cleanups.defer(async () => {
    qemu.kill();
    await exited;
  });
  const machine = machineIn(directory);
  await during(progress, 'virtual machine booted', async () => {
    const isUp = async () => qemu.exitCode !== null || (await machine.run('true')).code === 0;
    if ((await poll(isUp, { everyMs: 3000, timeoutMs: 600_000 })) && qemu.exitCode === null) return;
    const log = await readFile(join(directory, 'console.log'), 'utf8').catch(() => '');
    throw new Error(`The virtual machine did not boot. Its console ends with:\n${log.slice(-3000)}`);
  });
  const owned = cleanups.move();
  return { ...machine, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

function machineIn(directory: string) {
  const sshConfig = join(directory, 'ssh/config');
  const variables = `PATH=${DATA}/package/bin:$PATH XDG_CACHE_HOME=${DATA}/cache CPR_LAB_TIMEOUT_FACTOR=${isEmulated ? 10 : 1}`;
  const start = `set -e; export ${variables}${isEmulated ? `; ${COALESCE_TIMERS}` : ''}`;
  const argv = (script: string) => ['ssh', '-F', sshConfig, 'vm', `${start}; ${script}`];
  return {
    directory,
    /** Has the host `vm`. */
    sshConfig,
    /** Runs a script as root, with `cpr` on the PATH. */
    run: (script: string, options?: RunOptions) => run(argv(script), options),
    /** Like `run`, but returns the output, and throws if the script fails. */
    sh: async (script: string, options?: RunOptions) => (await mustRun(argv(script), options)).stdout.trim(),
  };
}

async function makeSshFiles(directory: string, port: number): Promise<void> {
  const ssh = join(directory, 'ssh');
  await mkdir(ssh);
  for (const name of ['id', 'host'])
    await mustRun(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', join(ssh, name)]);
  await writeFile(join(ssh, 'known_hosts'), `vm ${await readFile(join(ssh, 'host.pub'), 'utf8')}`);
  const options = [
    'HostName 127.0.0.1',
    `Port ${port}`,
    'User root',
    'HostKeyAlias vm',
    `IdentityFile "${ssh}/id"`,
    `UserKnownHostsFile "${ssh}/known_hosts"`,
    'BatchMode yes',
    'ConnectTimeout 60',
  ];
  await writeFile(join(ssh, 'config'), `Host vm\n${options.map((option) => `  ${option}\n`).join('')}`);
}

const from = (source: string, target: string, names: string[]) =>
  Object.fromEntries(names.map((name) => [join(target, name), join(source, name)]));

async function writeDataDisk(directory: string): Promise<void> {
  // Stripping types would take minutes under emulation.
  await mustRun([process.execPath, join(root, 'scripts/build.ts')]);
  await makeDataDisk(join(directory, 'data.img'), {
    ...from(directory, '', ['ssh']),
    ...from(root, 'package', ['bin', 'dist', 'node_modules', 'package.json']),
    ...from(cacheDirectory(), 'cache/control-plane-recovery', ['base', 'bin', 'debian', 'images']),
  });
  await mustRun(['truncate', '--size=256M', join(directory, 'swap.img')]);
}

const drive = (file: string, more = '') => [
  '-drive',
  `file=${file},format=raw,if=virtio,cache=unsafe${more}`,
];

function qemuFlags(system: string, directory: string, port: number): string[] {
  return [
    isEmulated
      ? ['-accel', 'tcg,thread=multi,tb-size=2048', '-cpu', 'Westmere']
      : ['-accel', 'kvm', '-cpu', 'host'],
    ['-smp', '2', '-m', '6144', '-nodefaults', '-display', 'none', '-no-reboot'],
    ['-serial', `file:${join(directory, 'console.log')}`],
    ['-kernel', join(system, 'vmlinuz'), '-initrd', join(system, 'initrd.img')],
    // With random addresses, the emulator translates a program at every start, which then takes three times as long.
    ['-append', 'root=/dev/vda rw console=ttyS0 quiet mitigations=off norandmaps'],
    drive(join(system, 'root.img'), ',snapshot=on'),
    drive(join(directory, 'data.img')),
    drive(join(directory, 'swap.img')),
    ['-nic', `user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:22`],
    ['-device', 'virtio-rng-pci'],
  ].flat();
}
