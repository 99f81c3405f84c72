import { type Check, good, warning } from '../../domain/check.ts';
import { shortListOf } from '../../domain/text.ts';
import { parseWorkers } from '../cluster/parse-objects.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { withoutHostKey } from '../connections/node/known-hosts.ts';
import { listNodes } from '../connections/objects/reads.ts';
import { checkApi } from './api.ts';
import { type AccessCheckOptions, checkMaster } from './masters.ts';
import { checkSnapshotStorage } from './snapshot-storage.ts';

/** Checks that this host can reach the cluster and has the permissions that recoveries need. */
export async function checkClusterAccess(
  access: ClusterAccess,
  options: AccessCheckOptions = {},
): Promise<Check[]> {
  const [masters, workers, api] = await Promise.all([
    Promise.all(Object.keys(access.cluster.masters).map((node) => checkMaster(access, node, options))),
    checkWorkerKeys(access),
    checkApi(access),
  ]);
  const sizes = masters.flatMap(({ etcdBytes }) => etcdBytes ?? []);
  return [
    ...masters.map(({ check }) => check),
    ...workers,
    ...api,
    await checkSnapshotStorage(access.cluster, sizes),
  ];
}

/**
 * NodeCertificates and KubeletRestart reach worker nodes over SSH. Other checks report a broken API or SSH
 * configuration.
 */
async function checkWorkerKeys(access: ClusterAccess): Promise<Check[]> {
  const { cluster, signal } = access;
  if (cluster.nodeAccess === 'pod') return [];
  const nodes = await withApi(access, listNodes).catch(() => []);
  const workers = parseWorkers(nodes, Object.keys(cluster.masters)).map(({ name }) => name);
  const missing = await withoutHostKey(cluster, workers, signal).catch(() => undefined);
  if (!missing || workers.length === 0) return [];
  if (missing.length === 0)
    return [good('host-keys', `Worker nodes: ${workers.length} of ${workers.length} host keys known`)];
  const message = `Worker nodes: no host key for ${missing.length} of ${workers.length} (${shortListOf(missing)}), so no runbook can repair them`;
  return [warning('host-keys', message, `\`cpr setup ${cluster.name}\` collects the host keys.`)];
}
