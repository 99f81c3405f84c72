import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { sleep } from '../../lib/wait.ts';

/** One cgroup hierarchy as this machine mounts it. */
export interface Hierarchy {
  version: 'v1' | 'v2';
  mountPoint: string;
  /** Options for `mount -t cgroup -o`: `cpu,cpuacct`, `none,name=systemd`; `-` for v2. */
  options: string;
}

const PER_MOUNT_FLAGS =
  /^(rw|ro|xattr|release_agent=.*|clone_children|noprefix|cpuset_v2_mode|favordynmods|nofavordynmods)$/;

/** Reads the hierarchies from /proc/self/mountinfo; one that is mounted twice is listed once. */
export function parseHierarchies(mountinfo: string): Hierarchy[] {
  const found = new Map<string, Hierarchy>();
  for (const line of mountinfo.split('\n')) {
    const [mount = '', fileSystem = ''] = line.split(' - ');
    const mountPoint = mount.split(' ')[4];
    const [type, , superOptions = ''] = fileSystem.split(' ');
    if (!mountPoint?.startsWith('/sys/fs/cgroup')) continue;
    if (type === 'cgroup2' && !found.has('v2')) found.set('v2', { version: 'v2', mountPoint, options: '-' });
    if (type !== 'cgroup') continue;
    const controllers = superOptions.split(',').filter((option) => !PER_MOUNT_FLAGS.test(option));
    const options = controllers.join(',').replace(/^name=/, 'none,name=');
    if (!found.has(options)) found.set(options, { version: 'v1', mountPoint, options });
  }
  return [...found.values()];
}

export function hierarchies(): Hierarchy[] {
  return parseHierarchies(readFileSync('/proc/self/mountinfo', 'utf8'));
}

/**
 * The driver for containerd and the kubelet. On v1, systemd moves a pod's first process out of its `devices` cgroup
 * while it makes the pod's slice; runc then sees no process, and containerd drops the sandbox at its next restart.
 */
export function cgroupDriver(list: readonly Hierarchy[]): 'cgroupfs' | 'systemd' {
  return list.some(({ version }) => version === 'v1') ? 'cgroupfs' : 'systemd';
}

/** Creates `<mount>/<path>` in every hierarchy. Only the last group of the path can take processes. */
export function makeCgroups(list: readonly Hierarchy[], ...path: readonly string[]): void {
  for (const { version, mountPoint, options } of list) {
    let parent = mountPoint;
    for (const name of path) {
      const group = join(parent, name);
      if (version === 'v2') delegateControllers(parent);
      mkdirSync(group, { recursive: true });
      if (options.split(',').includes('cpuset')) inheritCpuset(parent, group);
      if (parent === mountPoint) raiseWeight(group);
      parent = group;
    }
  }
}

/**
 * By default, the whole lab would get as much CPU as one busy process beside it. Its health checks would then time out
 * whenever tests run, and the retries would keep it down.
 */
function raiseWeight(group: string): void {
  for (const [file, weight] of Object.entries({ 'cpu.shares': 8 * 1024, 'cpu.weight': 8 * 100 }))
    if (existsSync(join(group, file))) writeFileSync(join(group, file), String(weight));
}

/** The kubelet does not start without these. */
const REQUIRED_CONTROLLERS = ['cpu', 'cpuset', 'memory', 'pids'];

/** What keeps the lab from giving its nodes working cgroups, if anything. */
export function cgroupProblem(list: readonly Hierarchy[]): string | undefined {
  const v1 = list.filter(({ version }) => version === 'v1');
  const root = list[0]?.mountPoint;
  if (root === undefined) return 'no cgroup file system is mounted below /sys/fs/cgroup';
  const available =
    v1.length > 0 ? v1.flatMap(({ options }) => options.split(',')) : words(join(root, 'cgroup.controllers'));
  const missing = REQUIRED_CONTROLLERS.filter((controller) => !available.includes(controller));
  if (missing.length > 0) return `these cgroup controllers are not available: ${missing.join(', ')}`;
  if (!isWritable(root)) return `${root} is read-only`;
  // The real root of a v2 hierarchy has no cgroup.type, and is the only group that may have processes and children.
  const isContainerRoot = v1.length === 0 && existsSync(join(root, 'cgroup.type'));
  if (isContainerRoot && words(join(root, 'cgroup.procs')).length > 0)
    return `${root} is the cgroup of a container, and its processes keep it from passing controllers on`;
  return undefined;
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** v2: child cgroups have only the controllers that their parent delegates. */
function delegateControllers(directory: string): void {
  for (const controller of words(join(directory, 'cgroup.controllers'))) {
    try {
      writeFileSync(join(directory, 'cgroup.subtree_control'), `+${controller}`);
    } catch {
      // Some controllers cannot be delegated (cpu with realtime tasks in the group). The nodes run without them.
    }
  }
}

/** v1: an empty cpuset accepts no process. */
function inheritCpuset(parent: string, directory: string): void {
  for (const file of ['cpuset.cpus', 'cpuset.mems']) {
    writeFileSync(join(directory, file), readFileSync(join(parent, file)));
  }
  writeFileSync(join(directory, 'cgroup.clone_children'), '1');
}

/**
 * Kills all of the node's processes by cgroup rather than by PID: an interrupted `up` leaves unrecorded processes,
 * and everything in this cgroup belongs to the lab.
 */
export async function killCgroups(list: readonly Hierarchy[], lab: string, node: string): Promise<void> {
  for (let attempt = 0; attempt < 200; attempt++) {
    const pids = new Set<number>();
    for (const { mountPoint } of list) collectProcesses(join(mountPoint, lab, node), pids);
    if (pids.size === 0) return;
    for (const pid of pids) kill(pid);
    await sleep(50);
  }
  throw new Error(`Cannot kill the processes of ${node}; see ${lab}/${node} under /sys/fs/cgroup.`);
}

function collectProcesses(directory: string, into: Set<number>): void {
  if (!existsSync(directory)) return;
  for (const group of groupsBelow(directory)) {
    thaw(group);
    for (const pid of words(join(group, 'cgroup.procs'))) if (Number(pid) > 0) into.add(Number(pid));
  }
}

/** A frozen v1 task cannot be killed. */
function thaw(group: string): void {
  const state = join(group, 'freezer.state');
  if (!existsSync(state)) return;
  try {
    writeFileSync(state, 'THAWED');
  } catch {
    // The cgroup was removed in the meantime.
  }
}

/** Removes the node's cgroups, or the lab's if `node` is omitted. Retries while they are busy. */
export async function removeCgroups(list: readonly Hierarchy[], lab: string, node = ''): Promise<void> {
  for (const { mountPoint } of list) {
    const top = join(mountPoint, lab, node);
    for (let attempt = 0; existsSync(top) && attempt < 100; attempt++) {
      for (const group of groupsBelow(top).reverse()) removeGroup(group);
      if (existsSync(top)) await sleep(50);
    }
  }
}

function removeGroup(group: string): void {
  try {
    rmdirSync(group);
  } catch {
    // Still busy; the caller retries.
  }
}

/** The group itself and all groups below it, parents first. */
function groupsBelow(directory: string): string[] {
  try {
    const children = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return [directory, ...children.flatMap(({ name }) => groupsBelow(join(directory, name)))];
  } catch {
    return [];
  }
}

/**
 * Freezes or thaws all of a node's tasks, to simulate a hung disk or kernel. The node's address still responds,
 * because the host kernel handles networking.
 */
export function setFrozen(list: readonly Hierarchy[], lab: string, node: string, frozen: boolean): void {
  for (const { mountPoint } of list) {
    const group = join(mountPoint, lab, node);
    const v1 = join(group, 'freezer.state');
    if (existsSync(v1)) return writeFileSync(v1, frozen ? 'FROZEN' : 'THAWED');
    const v2 = join(group, 'cgroup.freeze');
    if (existsSync(v2)) return writeFileSync(v2, frozen ? '1' : '0');
  }
  throw new Error('Cannot freeze a node: this machine has neither the cgroup v1 freezer nor cgroup v2.');
}

export function isFrozen(list: readonly Hierarchy[], lab: string, node: string): boolean {
  return list
    .flatMap(({ mountPoint }) =>
      ['freezer.state', 'cgroup.freeze'].flatMap((file) => words(join(mountPoint, lab, node, file))),
    )
    .some((state) => ['FREEZING', 'FROZEN', '1'].includes(state));
}

function words(file: string): string[] {
  try {
    return readFileSync(file, 'utf8').split(/\s+/).filter(Boolean);
  } catch {
    return [];
  }
}

export function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}
