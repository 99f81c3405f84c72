import type { Observation, Snapshot } from '../../../domain/cluster/observation.ts';
import { known, type Reading, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import type { ClusterConnection } from '../../connections/cluster.ts';
import { newestCopy } from '../../connections/storage/copies.ts';
import { directoryStore } from '../../connections/storage/directory.ts';
import type { NodeObservation } from '../kubelet/parse/kubelet.ts';
import { readingOf } from './readings.ts';

/**
 * The newest etcd snapshot among the worker's copies and on the masters. Returns `none` only if all of these
 * could be read.
 */
export async function newestSnapshot(
  { name, snapshots }: Pick<ClusterConnection, 'name' | 'snapshots'>,
  observations: Reading<NodeObservation>[],
): Promise<NonNullable<Observation['newestSnapshot']>> {
  const source = 'the worker and ssh: observe-kubelet.sh';
  const stored =
    snapshots && (await readingOf(newestCopy(directoryStore(snapshots.directory), name), 'the worker'));
  const copy = valueOf(stored);
  const onNodes = observations.map((observation) =>
    observation.known ? observation.value.snapshot : undefined,
  );
  const taken: Snapshot[] = [
    ...(copy ? [{ takenAt: copy.record.time, where: `the worker: ${copy.path}` }] : []),
    ...onNodes.filter((one) => one !== undefined && one !== 'none'),
  ];
  const [newest] = taken.toSorted((left, right) => Date.parse(right.takenAt) - Date.parse(left.takenAt));
  if (newest) return known(newest, source);
  if (stored && !stored.known) return stored;
  if (onNodes.length > 0 && onNodes.every((one) => one === 'none')) return known('none', source);
  return unknown('not every master could be inspected', source);
}
