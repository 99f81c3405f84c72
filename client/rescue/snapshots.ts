import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotStorage } from '../../activities/connections/cluster.ts';
import { replaceFile } from '../../lib/atomic-file.ts';
import { exists, makeDirectory } from '../../lib/files.ts';
import { createIdentity, identitiesIn, recipientsOf } from '../../worker/storage/identities.ts';
import type { RescueState } from './state.ts';

/** EtcdRecovery removes no member until a snapshot has been copied off the cluster. */
export async function prepareSnapshotStorage(state: RescueState): Promise<SnapshotStorage> {
  const { directory, key } = snapshotPaths(state);
  await makeDirectory(directory);
  if (!(await exists(key))) await replaceFile(key, (await createIdentity()).text, { mode: 0o600 });
  const [recipient = ''] = await recipientsOf(identitiesIn(await readFile(key), key));
  return { directory, recipient, keep: {} };
}

function snapshotPaths({ directory }: RescueState) {
  return { directory: join(directory, 'snapshots'), key: join(directory, 'snapshots', 'age-key') };
}

/** The directory with the snapshot copies and their key, if there is a copy. Together they give access to every Secret. */
export async function findSnapshotCopies(state: RescueState): Promise<string | undefined> {
  const { directory } = snapshotPaths(state);
  const files = await readdir(directory, { recursive: true }).catch(() => []);
  return files.some((file) => file.endsWith('.age')) ? directory : undefined;
}

export async function deleteSnapshotCopies(state: RescueState): Promise<void> {
  await rm(snapshotPaths(state).directory, { recursive: true, force: true });
}
