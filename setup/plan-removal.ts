import { rm } from 'node:fs/promises';
import type { RealCluster } from '../worker/config/inventory.ts';
import type { Admin } from './cluster/admin.ts';
import { lookAtCluster } from './cluster/look.ts';
import { stepsForRemoval } from './cluster/object-steps.ts';
import { listMade, refuseOtherName } from './cluster/objects.ts';
import { isAbout } from './cluster/same-cluster.ts';
import { setupError } from './error.ts';
import { readEndpoint } from './files/kubeconfig.ts';
import { type Places, placesOf } from './files/places.ts';
import { changeFile, readIfThere } from './files/replace-file.ts';
import { isOwnSshConfig } from './files/ssh-config.ts';
import { withoutEntry } from './inventory/entry.ts';
import { readClusters } from './inventory/read-entry.ts';
import type { Step } from './step.ts';

/** Plans the removal of setup's objects. Refuses a kubeconfig that points to a different cluster. */
export async function planObjectRemoval(
  { api, endpoint }: Admin,
  cluster: string,
  inventory: string,
): Promise<Step[]> {
  const entry = (await readClusters(inventory))[cluster];
  const { uid, masters } = await lookAtCluster(api);
  if (entry && !(await isAbout(entry, { uid, masters, endpoint }))) {
    throw setupError('refused', `The kubeconfig points to a cluster other than ${cluster}.`, {
      where: endpoint.server,
      next: 'Select the correct cluster with --kubeconfig and --context.',
    });
  }
  const made = await listMade(api);
  refuseOtherName(made, cluster);
  return stepsForRemoval(api, made);
}

/**
 * Plans the removal of setup's files on this machine. The kubeconfig goes last, so that an interrupted removal can
 * still identify the cluster.
 */
export async function planLocalRemoval(cluster: string, inventory: string): Promise<Step[]> {
  const places = placesOf(inventory, cluster);
  const entry = (await readClusters(inventory))[cluster];
  return [...(await removeEntry(places, cluster, entry)), ...(await removeFiles(places))];
}

async function removeEntry(places: Places, cluster: string, entry: RealCluster | undefined): Promise<Step[]> {
  if (!entry) return [];
  const { inventory } = places;
  const isOurs = entry.api.kubeconfig === places.kubeconfig && (await isMade(places.kubeconfig));
  const step = { where: 'host', what: `${cluster} in ${inventory}` } as const;
  if (!isOurs) {
    const details = ['not created by cpr setup'];
    return [{ ...step, change: 'left out', details, carryOut: async () => {} }];
  }
  const carryOut = async () => {
    let isEmpty = false;
    await changeFile(inventory, (bytes) => {
      const rest = withoutEntry(inventory, bytes, cluster);
      isEmpty = rest !== undefined && /^clusters:\s*\{\}$/.test(rest.toString('utf8').trim());
      return rest;
    });
    // No user content is left, and an inventory without clusters is invalid.
    if (isEmpty) await rm(inventory);
  };
  return [{ ...step, change: 'remove', details: [], carryOut }];
}

async function removeFiles({ knownHosts, sshConfig, kubeconfig }: Places): Promise<Step[]> {
  const ssh = await readIfThere(sshConfig);
  const isOurSsh = ssh !== undefined && isOwnSshConfig(ssh.toString('utf8'));
  const files = [
    ...(isOurSsh && (await readIfThere(knownHosts)) ? [knownHosts] : []),
    ...(isOurSsh ? [sshConfig] : []),
    ...((await isMade(kubeconfig)) ? [kubeconfig] : []),
  ];
  return files.map((what) => ({
    where: 'host',
    what,
    change: 'remove',
    details: [],
    carryOut: () => rm(what, { force: true }),
  }));
}

async function isMade(kubeconfig: string): Promise<boolean> {
  const bytes = await readIfThere(kubeconfig);
  return bytes !== undefined && readEndpoint(bytes)?.madeFor !== undefined;
}
