import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFileSync } from '../../lib/atomic-file.ts';
import { run } from '../../lib/process.ts';
import type { LabSettings } from '../settings.ts';
import { hierarchies } from './cgroups.ts';

/**
 * The original values of the host settings that the lab changes. Saved before the first change, so that `down` can
 * restore them even if `up` was interrupted.
 */
interface SavedState {
  /** Path below /proc/sys to its value. */
  sysctls: Record<string, string>;
  /** Controllers that the host's v2 root delegated to its children. */
  subtreeControl: Record<string, string>;
  /** Whether a named network namespace existed. `ip` mounts /run/netns when it creates the first. */
  namedNamespaces: boolean;
}

const FILE = 'host-state.json';
const NETNS_DIR = '/run/netns';

/** systemd and the kubelet on two nodes exhaust the kernel's default of 128. */
const RAISED = { 'fs/inotify/max_user_instances': 1024 };

export function saveAndRaiseLimits(settings: LabSettings): void {
  const file = stateFile(settings);
  if (!existsSync(file)) {
    const [other] = otherLabs(settings);
    // Another lab has already changed the host, and has saved its original state.
    replaceFileSync(file, other ? readFileSync(other) : JSON.stringify(currentState()));
  }
  for (const [key, value] of Object.entries(RAISED)) {
    const path = join('/proc/sys', key);
    if (Number(read(path)) < value) writeFileSync(path, String(value));
  }
}

function currentState(): SavedState {
  return {
    sysctls: Object.fromEntries(Object.keys(RAISED).map((key) => [key, read(join('/proc/sys', key))])),
    subtreeControl: Object.fromEntries(v2Roots().map((root) => [root, read(control(root))])),
    namedNamespaces: existsSync(NETNS_DIR),
  };
}

/** Restores the host settings, unless another lab is still running. */
export async function restore(settings: LabSettings): Promise<void> {
  const file = stateFile(settings);
  if (!existsSync(file)) return;
  if (otherLabs(settings).length > 0) return rmSync(file);
  const saved = JSON.parse(readFileSync(file, 'utf8')) as SavedState;
  for (const [key, value] of Object.entries(saved.sysctls)) {
    const path = join('/proc/sys', key);
    if (read(path) !== value) writeFileSync(path, value);
  }
  for (const [root, before] of Object.entries(saved.subtreeControl))
    restoreControllers(root, before.split(' '));
  if (!saved.namedNamespaces) await unmountNamespaces();
  rmSync(file);
}

async function unmountNamespaces(): Promise<void> {
  if (!existsSync(NETNS_DIR) || readdirSync(NETNS_DIR).length > 0) return;
  await run(['umount', NETNS_DIR]);
  await run(['rmdir', NETNS_DIR]);
}

function restoreControllers(root: string, before: readonly string[]): void {
  for (const controller of read(control(root)).split(' ').filter(Boolean)) {
    if (before.includes(controller)) continue;
    try {
      writeFileSync(control(root), `-${controller}`);
    } catch {
      // Another cgroup is using the controller.
    }
  }
}

function v2Roots(): string[] {
  return hierarchies()
    .filter(({ version }) => version === 'v2')
    .map(({ mountPoint }) => mountPoint);
}

function control(root: string): string {
  return join(root, 'cgroup.subtree_control');
}

function read(path: string): string {
  return readFileSync(path, 'utf8').trim();
}

/** State files of the other labs on this machine. */
function otherLabs(settings: LabSettings): string[] {
  const labs = dirname(settings.dir);
  return readdirSync(labs)
    .map((name) => join(labs, name, FILE))
    .filter((file) => file !== stateFile(settings) && existsSync(file));
}

function stateFile(settings: LabSettings): string {
  return join(settings.dir, FILE);
}
