import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { hasOperators, type Platform } from '../../lib/lab-variants.ts';
import { hierarchies, killCgroups, makeCgroups, removeCgroups } from '../node/cgroups.ts';
import type { LabSettings } from '../settings.ts';

const MAIN = join(import.meta.dirname, `main${extname(import.meta.filename)}`);
/** The process's cgroup, next to the nodes'. It identifies the process after the starting command has exited. */
const GROUP = 'platform';

/**
 * Starts the stand-in controller process, unless it is already running or the lab has no operators. The process
 * outlives the command that starts it, and stops with `lab down`.
 */
export async function startPlatform({
  settings,
  platform,
}: {
  settings: LabSettings;
  platform: Platform;
}): Promise<void> {
  if (!hasOperators(platform) || isPlatformRunning(settings)) return;
  makeCgroups(hierarchies(), settings.prefix, GROUP);
  const groups = hierarchies().map(({ mountPoint }) =>
    join(mountPoint, settings.prefix, GROUP, 'cgroup.procs'),
  );
  // Join the cgroup first, so that `lab down` can always find the process.
  const enter = 'n=$1; main=$2; shift 2; for f; do echo $$ > "$f" || exit 1; done; exec "$n" "$main"';
  const log = openSync(join(settings.dir, 'platform.log'), 'a');
  const env = { ...process.env, CPR_LAB_NAME: settings.name, CPR_LAB_SUBNET: settings.subnet };
  const child = spawn('/bin/sh', ['-c', enter, 'platform', process.execPath, MAIN, ...groups], {
    detached: true,
    stdio: ['ignore', log, log],
    cwd: '/',
    env,
  });
  closeSync(log);
  child.on('error', () => {});
  child.unref();
}

/** Stops the process if it is running. */
export async function stopPlatform(settings: LabSettings): Promise<void> {
  await killCgroups(hierarchies(), settings.prefix, GROUP);
  await removeCgroups(hierarchies(), settings.prefix, GROUP);
}

export function isPlatformRunning({ prefix }: LabSettings): boolean {
  return hierarchies().some(({ mountPoint }) => {
    const file = join(mountPoint, prefix, GROUP, 'cgroup.procs');
    return existsSync(file) && readFileSync(file, 'utf8').trim() !== '';
  });
}
