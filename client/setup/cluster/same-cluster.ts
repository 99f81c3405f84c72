import type { RealCluster } from '../../../worker/config/inventory.ts';
import { certificatesByFingerprint, type KnownEndpoint, readEndpoint } from '../files/kubeconfig.ts';
import { readIfExists } from '../files/replace-file.ts';
import type { Endpoint } from './admin.ts';

/** Properties that identify a cluster. */
export interface Identity {
  uid: string;
  endpoint: Pick<Endpoint, 'server' | 'authorities'>;
  masters: Record<string, string[]>;
}

/** Whether an inventory entry refers to this cluster. */
export async function entryMatchesCluster(entry: RealCluster, found: Identity): Promise<boolean> {
  const bytes = await readIfExists(entry.api.kubeconfig);
  return isSameCluster({ masters: entry.masters, ...(bytes && readEndpoint(bytes)) }, found);
}

/**
 * Compares the UID that setup recorded. Without one, requires a shared CA and the same server or masters. Node names
 * alone are not enough: most clusters use master-0 to master-2.
 */
export function isSameCluster(
  entry: KnownEndpoint & { masters: Record<string, { address: string }> },
  { uid, endpoint, masters }: Identity,
): boolean {
  if (entry.madeFor) return entry.madeFor.uid === uid;
  const hasSameMasters =
    Object.keys(entry.masters).length === Object.keys(masters).length &&
    Object.entries(entry.masters).every(([name, { address }]) => masters[name]?.includes(address));
  if (entry.authorities === undefined) return hasSameMasters;
  const known = certificatesByFingerprint(entry.authorities);
  const sharesAuthority = [...certificatesByFingerprint(endpoint.authorities).keys()].some((one) =>
    known.has(one),
  );
  return sharesAuthority && (entry.server === endpoint.server || hasSameMasters);
}
