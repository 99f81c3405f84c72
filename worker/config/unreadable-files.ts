import { constants } from 'node:fs/promises';
import { exists } from '../../lib/files.ts';
import { type Inventory, realClusters } from './inventory.ts';

/**
 * Returns one warning per unreadable file referenced by the inventory. These are not errors: the CLI does not need the
 * files, and one cluster's missing kubeconfig must not block the recovery of another.
 */
export async function unreadableFiles(inventory: Inventory): Promise<string[]> {
  const sentences = await Promise.all([
    ...Object.values(realClusters(inventory)).flatMap(({ name, api, ssh, backups }) => [
      unreadable(inventory, `clusters.${name}.api.kubeconfig`, api.kubeconfig),
      unreadable(inventory, `clusters.${name}.ssh.config`, ssh.config),
      unreadable(inventory, `clusters.${name}.backups.s3.credentials`, backups?.s3?.credentials),
    ]),
    ...Object.values(inventory.clusters).flatMap(({ name, approvers }) => [
      unreadable(inventory, `clusters.${name}.approvers.allowedSigners`, approvers?.allowedSigners),
      unreadable(inventory, `clusters.${name}.approvers.revoked`, approvers?.revoked),
    ]),
    ...Object.entries(inventory.notify ?? {}).map(([name, { kind, file }]) =>
      unreadable(inventory, `notify.${name}.${kind}`, file),
    ),
  ]);
  return sentences.filter((sentence) => sentence !== undefined);
}

async function unreadable(inventory: Inventory, key: string, file?: string): Promise<string | undefined> {
  if (file === undefined || (await exists(file, constants.R_OK))) return undefined;
  return `${inventory.file}: ${key}: ${file} does not exist or cannot be read`;
}
