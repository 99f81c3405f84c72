import { dirname } from 'node:path';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import {
  parseInventory,
  readSource,
  type RealCluster,
  realClusters,
  requireInventorySize,
} from '../../../worker/config/inventory.ts';
import { isInventoryError } from '../../../worker/config/schema/problems.ts';
import { writtenTextOf } from '../../../worker/config/written-text.ts';
import { entryMatchesCluster, type Identity } from '../cluster/same-cluster.ts';
import { setupRefused } from '../error.ts';
import { readIfExists } from '../files/replace-file.ts';

/** Returns the inventory's clusters, or none if the file is missing or empty. Throws `InventoryError` if invalid. */
export async function readClusters(file: string): Promise<Record<string, RealCluster>> {
  const bytes = await readIfExists(file);
  if (!bytes) return {};
  requireInventorySize(file, bytes);
  const { plain } = writtenTextOf(bytes);
  const clusters = fieldsOf(fieldsOf(readSource(plain, file).written)?.['clusters']);
  if (Object.keys(clusters ?? {}).length === 0) return {};
  const inventory = parseInventory(plain, { file, baseDir: dirname(file) });
  return realClusters({ file, ...inventory });
}

/** The settings that a new entry would inherit from `defaults`. Undefined if there are none, or they need more keys. */
export async function readInherited(file: string): Promise<RealCluster | undefined> {
  const { plain } = writtenTextOf(await readIfExists(file));
  const written = fieldsOf(readSource(plain, file).written);
  if (written?.['defaults'] === undefined) return undefined;
  const clusters = { new: { api: { kubeconfig: '-' }, masters: { new: { address: '192.0.2.1' } } } };
  try {
    const inventory = parseInventory(JSON.stringify({ ...written, clusters }), {
      file,
      baseDir: dirname(file),
    });
    return realClusters({ file, ...inventory })['new'];
  } catch (error) {
    // The inventory is validated again with the real entry, before it is written.
    if (isInventoryError(error)) return undefined;
    throw error;
  }
}

/**
 * Returns this cluster's entry, if any. Refuses a name that belongs to another cluster. Also refuses a cluster that is
 * listed under another name, because two locks would allow concurrent recoveries.
 */
export async function findEntry(
  file: string,
  name: string,
  found: Identity,
): Promise<RealCluster | undefined> {
  const clusters = await readClusters(file);
  const entry = clusters[name];
  if (entry && !(await entryMatchesCluster(entry, found))) {
    throw setupRefused(
      `${name} refers to a different cluster in the inventory: the CA or the masters do not match.`,
      `Choose another name. If the cluster was reinstalled, remove the old entry first: \`cpr setup ${name} --remove\`.`,
      `${file}: ${Object.keys(entry.masters).join(', ')}; the kubeconfig points to ${found.endpoint.server}`,
    );
  }
  for (const other of Object.values(clusters)) {
    if (other.name === name || !(await entryMatchesCluster(other, found))) continue;
    throw setupRefused(
      `This cluster is already in the inventory as ${other.name}.`,
      `Run \`cpr setup ${other.name}\` to update it.`,
      file,
    );
  }
  return entry;
}
