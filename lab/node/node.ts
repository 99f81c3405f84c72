import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mustRun, run, type RunOptions, type RunResult } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';
import { kernelConfigFile } from '../host/kernel.ts';
import { scaled } from '../host/wait.ts';
import { ETCD_TOOLS, type LabSettings, nodeDir } from '../settings.ts';
import { cgroupDriver, hierarchies, kill, killCgroups, makeCgroups, removeCgroups } from './cgroups.ts';
import { type NodeFile, writeTree } from './files.ts';
import { connectNode, disconnectNode, isConnected, namespaceOf } from './network.ts';

const SUPERVISOR = join(import.meta.dirname, 'node-run.sh');

/** The read-only parts that all nodes share. */
interface NodeParts {
  baseRoot: string;
  imagesDir: string;
  pauseImage: string;
  runtime?: 'cri-o';
}

/** Creates a node's directory: its overlay layer, containing `files`, and its supervisor's configuration. */
export function createNode(settings: LabSettings, node: string, parts: NodeParts, files: NodeFile[]): void {
  const dir = nodeDir(settings, node);
  const list = hierarchies();
  const env = {
    NODE: node,
    NETNS: namespaceOf(settings, node),
    BASE: parts.baseRoot,
    IMAGES: parts.imagesDir,
    // Both layouts occur in OpenShift, and they differ in where the quarantine directory can be.
    OWN_MOUNTS: node === 'master-1' ? 'containerd kubelet etcd' : 'containerd kubelet',
    READ_ONLY_USR: parts.runtime === 'cri-o' ? 'yes' : '',
    CGROUP: `${settings.prefix}/${node}`,
  };
  writeTree(dir, [
    {
      path: 'node.env',
      content: Object.entries(env)
        .map(([key, value]) => `${key}='${value}'\n`)
        .join(''),
    },
    { path: 'cgroups', content: list.map((h) => `${h.version} ${h.mountPoint} ${h.options}\n`).join('') },
    ...['work', 'root', 'data/containerd', 'data/kubelet'].map((path) => ({
      path,
      directory: true as const,
    })),
    { path: 'data/etcd', directory: true, mode: 0o700 },
  ]);
  const runtime = parts.runtime
    ? []
    : [{ path: 'etc/containerd/config.toml', content: containerdConfig(parts) }];
  // The node's /var/lib is a mount of its own.
  const { data = [], upper = [] } = Object.groupBy(files, ({ path }) =>
    path.startsWith('var/lib/kubelet/') ? 'data' : 'upper',
  );
  for (const file of data)
    writeTree(join(dir, 'data'), [{ ...file, path: file.path.slice('var/lib/'.length) }]);
  writeTree(join(dir, 'upper'), [
    { path: 'etc/hostname', content: `${node}\n` },
    { path: 'etc/machine-id', content: `${randomBytes(16).toString('hex')}\n` },
    ...runtime,
    ...kernelConfig(),
    ...upper,
  ]);
}

/** kubeadm's preflight reads the kernel's configuration. The kernels of Debian and Ubuntu have it only in /boot. */
function kernelConfig(): NodeFile[] {
  const file = kernelConfigFile();
  return file?.startsWith('/boot/') ? [{ path: file.slice(1), content: readFileSync(file) }] : [];
}

/** Without this, the node's /var/lib is on the host's disk. */
export async function mountDisk(settings: LabSettings, node: string, bytes: number): Promise<void> {
  const dir = nodeDir(settings, node);
  const [image, data] = [join(dir, 'disk'), join(dir, 'data')];
  await mkdir(data, { recursive: true });
  await mustRun(['mkfs.ext4', '-q', '-m0', '-O', '^has_journal', image, `${bytes / 1024}k`]);
  await mustRun(['mount', '-o', 'loop,nobarrier', image, data]);
}

function containerdConfig({ baseRoot, pauseImage }: NodeParts): string {
  const systemd = cgroupDriver(hierarchies()) === 'systemd';
  const base = readFileSync(join(baseRoot, 'etc/containerd/config.toml'), 'utf8');
  return base
    .replace(/SystemdCgroup = \w+/, `SystemdCgroup = ${systemd}`)
    .replace(/sandbox_image = .*/, `sandbox_image = "${pauseImage}"`);
}

/** Boots a node and returns immediately. Use `waitForSsh` to wait for it. */
export async function startNode(settings: LabSettings, node: string): Promise<void> {
  if (supervisorPid(settings, node) !== undefined) return;
  makeCgroups(hierarchies(), settings.prefix, node, 'supervisor');
  if (!isConnected(settings, node)) await connectNode(settings, node);
  const console = openSync(join(nodeDir(settings, node), 'console.log'), 'a');
  // The node must outlive the command that starts it.
  spawn(SUPERVISOR, [nodeDir(settings, node)], {
    detached: true,
    stdio: ['ignore', console, console],
    cwd: '/',
  }).unref();
}

/** Simulates a power failure: all of the node's processes die immediately. Only data synced to disk survives. */
export async function cutPower(settings: LabSettings, node: string): Promise<void> {
  const init = initPid(settings, node);
  if (init !== undefined) process.kill(init, 'SIGKILL');
  if (await waitForExit(settings, node, scaled(10_000))) return;
  throw new Error(`${node} did not stop; its processes are in the cgroup ${settings.prefix}/${node}.`);
}

async function waitForExit(settings: LabSettings, node: string, withinMs: number): Promise<boolean> {
  return poll(() => supervisorPid(settings, node) === undefined, { timeoutMs: withinMs, everyMs: 100 });
}

/** Removes a node from the host, regardless of the state that an interrupted command left it in. */
export async function destroyNode(settings: LabSettings, node: string): Promise<void> {
  const list = hierarchies();
  for (const pid of supervisors(nodeDir(settings, node))) kill(pid);
  await killCgroups(list, settings.prefix, node);
  await disconnectNode(settings, node);
  await removeCgroups(list, settings.prefix, node);
  await run(['umount', '--lazy', join(nodeDir(settings, node), 'data')]);
  await rm(nodeDir(settings, node), { recursive: true, force: true, maxRetries: 5 });
}

/** Runs a command as root inside the node, without SSH. */
export async function inNode(
  settings: LabSettings,
  node: string,
  argv: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  const init = initPid(settings, node);
  if (init === undefined) throw new Error(`${node} is not running.`);
  const enter = ['nsenter', '-t', String(init), '-m', '-p', '-u', '-i', '-n', '-C', '--wdns=/', '--'];
  const env = {
    HOME: '/root',
    PATH: `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:${ETCD_TOOLS}`,
  };
  return run([...enter, ...argv], { ...options, env: { ...env, ...options.env } });
}

/** Host PID of the node's init: the supervisor's descendant that is PID 1 in its own namespace. */
export function initPid(settings: LabSettings, node: string): number | undefined {
  const supervisor = supervisorPid(settings, node);
  let generation = supervisor === undefined ? [] : [supervisor];
  while (generation.length > 0) {
    generation = generation.flatMap(childrenOf);
    const init = generation.find((pid) => /^NSpid:\t.*\t1$/m.test(procFile(pid, 'status')));
    if (init !== undefined) return init;
  }
  return undefined;
}

function supervisorPid(settings: LabSettings, node: string): number | undefined {
  const dir = nodeDir(settings, node);
  const file = join(dir, 'run.pid');
  if (!existsSync(file)) return undefined;
  const pid = Number(readFileSync(file, 'utf8'));
  // After a host reboot, another process may have this PID.
  return isSupervisor(pid, dir) ? pid : undefined;
}

/**
 * The directory of a running lab with the same name in another cache. Lab resources are found by name, so that lab
 * could be mistaken for this one.
 */
export function foreignLab(settings: LabSettings): string | undefined {
  const suffix = join('lab', settings.name, 'nodes');
  for (const pid of readdirSync('/proc').map(Number).filter(Boolean)) {
    const argv = procFile(pid, 'cmdline').split('\0');
    const nodes = argv.some(isSupervisorPath)
      ? argv.map(dirname).find((dir) => dir.endsWith(suffix))
      : undefined;
    if (nodes !== undefined && dirname(nodes) !== settings.dir) return dirname(nodes);
  }
  return undefined;
}

/** All supervisors of this node, including one that has not written its pid file yet. */
function supervisors(dir: string): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && isSupervisor(pid, dir));
}

function isSupervisor(pid: number, dir: string): boolean {
  const argv = procFile(pid, 'cmdline').split('\0');
  return argv.some(isSupervisorPath) && argv.includes(dir);
}

function isSupervisorPath(arg: string): boolean {
  return arg.endsWith('/node-run.sh');
}

function childrenOf(pid: number): number[] {
  return procFile(pid, `task/${pid}/children`).split(' ').filter(Boolean).map(Number);
}

function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}
