import { Encrypter } from 'age-encryption';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { spaceForSnapshot } from '../../domain/runbooks/etcd-recovery/preflight/target.ts';
import { sizeOf } from '../../domain/text.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { readCopyDestination } from '../etcd/observe/read-copy-destination.ts';
import { messageOf } from '../failure.ts';
import { writeFault } from './write-fault.ts';

/** Checks that an etcd snapshot could be stored. `sizes`: the database size on each master that reported one. */
export async function checkSnapshotStorage(
  cluster: ClusterConnection,
  sizes: readonly number[],
): Promise<Check> {
  const name = 'snapshots';
  const { snapshots } = cluster;
  if (!snapshots)
    return warning(
      name,
      'Snapshots: not configured in the inventory, so EtcdRecovery refuses to run',
      `Run \`cpr setup ${cluster.name} --backup-key FILE\` to create a key, or see \`cpr explain backups\`.`,
    );
  const { directory, recipient } = snapshots;
  try {
    new Encrypter().addRecipient(recipient);
  } catch (error) {
    const remedy = 'Copy the public key again: `age-keygen -y identity.txt` prints it.';
    return wrong(name, `Snapshots: \`recipient\` is not a valid age public key: ${messageOf(error)}`, remedy);
  }
  const fault = await writeFault(directory);
  if (fault !== undefined)
    return wrong(
      name,
      `Snapshots: the worker cannot write to ${directory} (${fault})`,
      'Make the directory writable for the user that runs the worker.',
    );
  const storage = await readCopyDestination(cluster);
  const free = storage.known ? storage.value.freeBytes : 0;
  const needed = sizes.length === 0 ? undefined : spaceForSnapshot(Math.max(...sizes));
  if (needed !== undefined && free < needed)
    return wrong(
      name,
      `Snapshots: ${sizeOf(free)} free in ${directory}, ${sizeOf(needed)} needed`,
      'Free up disk space, or set a different `snapshots.directory`.',
    );
  if ([recipient, ...(cluster.backups?.extraRecipients ?? [])].every((key) => /^age1tag(pq)?1/.test(key)))
    return warning(
      name,
      'Snapshots: only a hardware key can decrypt them, which `cpr snapshots restore` cannot use',
      'Add a key from `age-keygen` to `backups.extraRecipients`, or practice a restore with `age -d` (`cpr explain backups`).',
    );
  return good(name, `Snapshots: ${sizeOf(free)} free in ${directory}`);
}
