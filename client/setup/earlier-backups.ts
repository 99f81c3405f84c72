import type { Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import { shownRecipient } from '../../domain/backups/record.ts';
import { revisionBump } from '../../domain/runbooks/etcd-quorum-restore/plan/choose-method.ts';
import type { RealCluster } from '../../worker/config/inventory.ts';
import { type Location, openCopies } from '../../worker/storage/copies.ts';
import type { ObjectChange } from './cluster/objects.ts';

/** Signs that a cluster has backups. Each function returns its evidence, or undefined. */

export const reuseAdvice =
  'To continue earlier backups, pass their key file or public key with --backup-key, and any bucket with --backup-bucket.';

/** Storage that cannot be read counts as evidence, because it may contain backups. */
export async function signInStorage(
  locations: Location[],
  cluster: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  for (const location of locations) {
    try {
      using found = await openCopies(location, cluster, signal);
      const [newest] = found.copies;
      if (!newest) continue;
      const forKey = newest.fault ? '' : ` for the key ${shownRecipient(newest.record.recipient)}`;
      return `${found.where} has a copy${forKey}`;
    } catch (error) {
      signal.throwIfAborted();
      return `the storage could not be checked (${(error as Error).message})`;
    }
  }
  return undefined;
}

/** After a total loss, the inventory is gone or rewritten, and only the restored data shows the earlier setup. */
export async function signInCluster(
  api: Pick<Kubernetes, 'get'>,
  objects: ObjectChange[],
  listed: RealCluster | undefined,
): Promise<string | undefined> {
  if (listed?.snapshots) return `the inventory has the key ${shownRecipient(listed.snapshots.recipient)}`;
  if (!objects.some(({ manifest, change }) => manifest.kind === 'ServiceAccount' && change !== 'create'))
    return undefined;
  if (!listed) return "it has cpr's service account, but is not in this inventory";
  const { metadata } = await api.get<{ metadata?: { resourceVersion?: string } }>('/api/v1/nodes', {
    limit: '1',
  });
  const revision = Number(metadata?.resourceVersion);
  return revision >= revisionBump
    ? `its etcd revision, ${revision}, suggests that it was restored`
    : undefined;
}
