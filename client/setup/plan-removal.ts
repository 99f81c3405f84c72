import { rm } from 'node:fs/promises';
import type { Admin } from './cluster/admin.ts';
import { inspectCluster } from './cluster/inspect.ts';
import { stepsForRemoval } from './cluster/object-steps.ts';
import { listManagedObjects, refuseOtherName } from './cluster/objects.ts';
import { entryMatchesCluster } from './cluster/same-cluster.ts';
import { setupRefused } from './error.ts';
import { readEndpoint } from './files/kubeconfig.ts';
import { type ClusterPaths, clusterPaths } from './files/paths.ts';
import { changeFile, readIfExists } from './files/replace-file.ts';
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
  const { uid, masters } = await inspectCluster(api);
  if (entry && !(await entryMatchesCluster(entry, { uid, masters, endpoint }))) {
    throw setupRefused(
      `The kubeconfig points to a cluster other than ${cluster}.`,
      'Select the correct cluster with --kubeconfig and --context.',
      endpoint.server,
    );
  }
  const managed = await listManagedObjects(api);
  refuseOtherName(managed, cluster);
  return stepsForRemoval(api, managed);
}

/**
 * Plans the removal of setup's files on this machine. The kubeconfig goes last, so that an interrupted removal can
 * still identify the cluster.
 */
export async function planLocalRemoval(cluster: string, inventory: string): Promise<Step[]> {
  const paths = clusterPaths(inventory, cluster);
  return [...(await removeEntry(paths, cluster)), ...(await removeFiles(paths))];
}

async function removeEntry({ inventory, kubeconfig }: ClusterPaths, cluster: string): Promise<Step[]> {
  const entry = (await readClusters(inventory))[cluster];
  if (!entry) return [];
  const isOurs = entry.api.kubeconfig === kubeconfig && (await isCreatedBySetup(kubeconfig));
  const step = { where: 'host', what: `${cluster} in ${inventory}` } as const;
  if (!isOurs) {
    const details = ['not created by cpr setup'];
    return [{ ...step, change: 'left out', details, apply: async () => {} }];
  }
  const apply = async () => {
    let isEmpty = false;
    await changeFile(inventory, (bytes) => {
      const rest = withoutEntry(inventory, bytes, cluster);
      isEmpty = rest !== undefined && /^clusters:\s*\{\}$/.test(rest.toString('utf8').trim());
      return rest;
    });
    // No user content is left.
    if (isEmpty) await rm(inventory);
  };
  return [{ ...step, change: 'remove', details: [], apply }];
}

async function removeFiles({ knownHosts, sshConfig, kubeconfig }: ClusterPaths): Promise<Step[]> {
  const ssh = await readIfExists(sshConfig);
  const isOurSsh = ssh !== undefined && isOwnSshConfig(ssh.toString('utf8'));
  const files: string[] = [];
  if (isOurSsh && (await readIfExists(knownHosts))) files.push(knownHosts);
  if (isOurSsh) files.push(sshConfig);
  if (await isCreatedBySetup(kubeconfig)) files.push(kubeconfig);
  return files.map((what) => ({
    where: 'host',
    what,
    change: 'remove',
    details: [],
    apply: () => rm(what, { force: true }),
  }));
}

async function isCreatedBySetup(kubeconfig: string): Promise<boolean> {
  const bytes = await readIfExists(kubeconfig);
  return bytes !== undefined && readEndpoint(bytes)?.madeFor !== undefined;
}
