import { existsSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withLock } from '../lib/locks.ts';
import { during, type TaskOptions } from '../lib/progress.ts';
import { hierarchies, removeCgroups } from './node/cgroups.ts';
import { restore } from './node/host-state.ts';
import { networkDown } from './node/network.ts';
import { destroyNode, foreignLab } from './node/node.ts';
import { stopPlatform } from './platform/process.ts';
import { labSettings, type LabSettings, NODES } from './settings.ts';

/** Destroys a running or partially started lab and restores the host. Succeeds if there is no lab. */
export async function labDown({ progress, signal }: TaskOptions): Promise<void> {
  const settings = labSettings();
  await withLock(settings.dir, { what: 'lab down', progress, signal }, async () => {
    const other = foreignLab(settings);
    if (other !== undefined) {
      throw new Error(
        `The running lab belongs to ${other}, in another cache directory. Run cpr lab down with that cache directory.`,
      );
    }
    if (!isAnythingLeft(settings)) return progress.say('The lab is down.');
    await during(progress, 'lab destroyed', () => clean(settings), { usually: '5 s' });
  });
}

/** True if the lab's directory or cgroups still exist on this machine. */
export function isAnythingLeft(settings: LabSettings): boolean {
  if (existsSync(settings.dir)) return true;
  return hierarchies().some(({ mountPoint }) => existsSync(join(mountPoint, settings.prefix)));
}

/**
 * Finds resources by name, because an earlier command may have been killed before it recorded them. The saved host
 * state is removed last.
 */
export async function clean(settings: LabSettings): Promise<void> {
  await stopPlatform(settings);
  await Promise.all(nodesLeft(settings).map((node) => destroyNode(settings, node)));
  await removeCgroups(hierarchies(), settings.prefix);
  await networkDown(settings);
  await restore(settings);
  await rm(settings.dir, { recursive: true, force: true, maxRetries: 5 });
}

function nodesLeft(settings: LabSettings): string[] {
  const dir = join(settings.dir, 'nodes');
  return [...new Set([...NODES, ...(existsSync(dir) ? readdirSync(dir) : [])])];
}
