import { discardStaged } from '../../activities/cluster/etcd/discard-staged.ts';
import type { ClusterConnection } from '../../activities/connections/cluster.ts';
import { count, requireValue, type Values } from '../../activities/connections/node/script-values.ts';
import { createSshTransport } from '../../activities/connections/node/ssh-transport.ts';
import type { NodeScriptCall } from '../../activities/connections/node/transport.ts';
import { type CopyRecord, isSameCluster } from '../../domain/backups/record.ts';
import { spaceForCopy } from '../../domain/backups/source.ts';
import { sizeOf } from '../../domain/text.ts';
import { authoritiesIn } from '../../lib/pem.ts';
import { decryptFiles, type OnProgress, type OpenCopy } from './copies.ts';

/** Puts a decrypted snapshot on a master, over SSH from this machine. The key stays in this process. */

const UPLOAD_MS = 4 * 3600_000;

export type Destination =
  | { node: string; path: string; isThere: boolean }
  | { node: string; unfit: 'other-cluster' | 'other'; reason: string };

function run(cluster: ClusterConnection, runId: string, call: Omit<NodeScriptCall, 'script' | 'runId'>) {
  const args = [call.node, ...(call.args ?? [])];
  return createSshTransport(cluster).run({ ...call, script: 'stage-snapshot.sh', runId, args });
}

/** Whether this master can take the snapshot. Read-only. `id` names its directory there. */
export async function checkDestination(
  cluster: ClusterConnection,
  node: string,
  record: CopyRecord,
  signal: AbortSignal,
  id = record.run,
): Promise<Destination> {
  try {
    const values = await run(cluster, id, { node, args: ['check'], timeoutMs: 120_000, signal });
    return destinationIn(values, node, record);
  } catch (error) {
    signal.throwIfAborted();
    return { node, unfit: 'other', reason: (error as Error).message };
  }
}

/** Throws if the script's output is incomplete. */
export function destinationIn(values: Values, node: string, record: CopyRecord): Destination {
  const trusted = authoritiesIn(requireValue(values, 'authorities'));
  if (record.backup && trusted.length === 0)
    return { node, unfit: 'other', reason: `${node} has no etcd CA to compare with the backup's` };
  if (record.backup && !isSameCluster(record.backup.authorities, trusted))
    return { node, unfit: 'other-cluster', reason: `etcd on ${node} trusts none of the backup's CAs` };
  const isThere = values['sha256'] === record.sha256;
  const [free, needed] = [count(requireValue(values, 'free'), 'free'), spaceForCopy(record.bytes)];
  if (isThere || free >= needed) return { node, path: requireValue(values, 'path'), isThere };
  return {
    node,
    unfit: 'other',
    reason: `${node} has ${sizeOf(free)} free in /var/lib, and needs ${sizeOf(needed)}`,
  };
}

/** The file gets its name on the master only if it has the SHA-256 in the record. */
export async function stageSnapshot(
  cluster: ClusterConnection,
  node: string,
  copy: OpenCopy,
  { identities, onProgress, signal }: { identities: string[]; onProgress: OnProgress; signal: AbortSignal },
  id = copy.record.run,
): Promise<void> {
  async function* upload() {
    for await (const { isSnapshot, bytes } of decryptFiles(copy, identities, onProgress))
      if (isSnapshot) yield bytes;
  }
  const args = ['write', copy.record.sha256, new Date(copy.record.time).toISOString()];
  await run(cluster, id, { node, args, upload, timeoutMs: UPLOAD_MS, signal });
}

/** Not cancelable, because it also runs after Ctrl-C. */
export function unstageSnapshot(cluster: ClusterConnection, node: string, id: string): Promise<void> {
  const { signal } = new AbortController();
  return discardStaged({ transport: createSshTransport(cluster), signal }, node, id);
}
