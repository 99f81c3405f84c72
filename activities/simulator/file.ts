import type { DatabaseSync } from 'node:sqlite';
import { openLocked } from '../../lib/locks.ts';
import { failure, messageOf } from '../common/failure.ts';
import { type EtcdModel, withEtcd } from './etcd/state.ts';
import { breakKubelet, healthyCluster, type SimulatedCluster } from './state.ts';

export interface ClusterFile {
  path: string;
  /** The cluster's name in the inventory. */
  name: string;
  /** This worker's SHA-256 of each node script. */
  scripts: Record<string, string>;
}

/**
 * Runs `work` on the cluster in a file, and saves the cluster afterward, even if `work` throws. The file is locked
 * against other readers and writers. A missing file is created with a broken kubelet on master-1.
 * The file is an SQLite database, because SQLite's locking and journal survive a `kill -9` on every system.
 */
export async function onCluster<T>(
  file: ClusterFile,
  signal: AbortSignal,
  work: (cluster: SimulatedCluster) => Promise<T>,
): Promise<T> {
  // Closing the database rolls back uncommitted changes.
  using database = await openLocked(file.path, signal).catch((error: unknown) => {
    signal.throwIfAborted();
    throw unusable(file.path, error);
  });
  const saved = readState(database, file.path);
  const cluster = clusterFrom(saved, file);
  try {
    return await work(cluster);
  } finally {
    // Not saved, because the next worker may have different scripts.
    const state = JSON.stringify({ ...cluster, scripts: undefined });
    if (state !== saved) write(database, state);
  }
}

/** Three healthy masters with etcd and its operator. */
export function newCluster(name: string, scripts: ClusterFile['scripts']): EtcdModel {
  return withEtcd(healthyCluster(name, scripts));
}

function clusterFrom(saved: string | undefined, { name, scripts }: ClusterFile): SimulatedCluster {
  if (saved !== undefined) return { ...(JSON.parse(saved) as SimulatedCluster), name, scripts };
  const cluster = newCluster(name, scripts);
  breakKubelet(cluster);
  return cluster;
}

function write(database: DatabaseSync, state: string): void {
  database.exec('DELETE FROM cluster');
  database.prepare('INSERT INTO cluster VALUES (?)').run(state);
  database.exec('COMMIT');
}

function readState(database: DatabaseSync, path: string): string | undefined {
  try {
    database.exec('CREATE TABLE IF NOT EXISTS cluster (state TEXT NOT NULL)');
    return database.prepare('SELECT state FROM cluster').get()?.['state']?.toString();
  } catch (error) {
    throw unusable(path, error);
  }
}

function unusable(path: string, error: unknown): Error {
  return failure(
    'PreconditionFailed',
    `the simulated cluster in ${path} cannot be used: ${messageOf(error)}. Delete the file to have it recreated, or choose another path`,
  );
}
