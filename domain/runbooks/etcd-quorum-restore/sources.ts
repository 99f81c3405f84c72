import {
  type DataHistory,
  hasUsableDatabase,
  isRunning,
  newestFirst,
  rankDataDirectories,
  readableDataDirectories,
  unappliedEntries,
} from './data-directories.ts';
import {
  type Contents,
  type Inspection,
  masterAt,
  ownDirectory,
  ownPath,
  type ReachableMaster,
  reachedIn,
  type SnapshotFile,
} from './inspection.ts';
import type { Source } from './plan/parameters.ts';

export type SizedSource = Source & { bytes: number; contents?: Contents | undefined };

/** Every possible restore source, sorted by data loss, least first. */
export function sourcesIn(inspection: Inspection): SizedSource[] {
  const masters = reachedIn(inspection);
  const histories = rankDataDirectories(inspection);
  // A running member whose files were deleted still has its database open.
  const withoutFiles = masters.filter(
    ({ name }) => !histories.some((history) => isRunning(history) && history.master.name === name),
  );
  const databases = masters.flatMap((master) => databasesOn(master, inspection));
  const withUnusableLog = databases.filter(
    (one) => !readableDataDirectories(inspection).some((history) => isOf(history, one)),
  );
  const withoutLog = [
    ...withoutFiles.flatMap(survivorOn),
    ...withUnusableLog,
    ...masters.flatMap(({ name, snapshots }) =>
      snapshots
        .filter((file) => snapshotFault(file, inspection) === undefined)
        .map((file) => snapshotOn(name, file)),
    ),
  ].toSorted(newestFirst);
  const withLog = histories.flatMap((history) =>
    (isRunning(history) ? survivorOn(history.master) : []).concat(copyOf(history)),
  );
  const newer = withoutLog.filter((one) => withLog.every((other) => newestFirst(one, other) < 0));
  // Only etcd verifies WAL checksums. If it rejects a copy, the database alone can still be chosen.
  const lastResort = databases.filter((one) => histories.some((history) => isOf(history, one)));
  return [
    ...newer,
    ...withLog,
    ...withoutLog.filter((one) => !newer.includes(one)),
    ...lastResort,
    ...masters.flatMap(copiesOfUnknownFormat),
  ];
}

/** etcd may be able to read files that cpr cannot. These sources are used only if a person chooses them. */
function copiesOfUnknownFormat({ name: node, directories }: ReachableMaster): SizedSource[] {
  return directories.flatMap(({ path, bytes, contents, database, unknownFormat }) => {
    if (!unknownFormat?.clusterId) return [];
    const { revision = 0, until } = database ?? {};
    return { way: 'copy', node, path, identity: unknownFormat.clusterId, revision, bytes, contents, until };
  });
}

function isOf({ master, path }: DataHistory, source: Source): boolean {
  return master.name === source.node && path === source.path;
}

function databasesOn(master: ReachableMaster, inspection: Inspection): SizedSource[] {
  return master.directories.flatMap((directory) => {
    const { path, database, contents } = directory;
    const listed = database?.members.find(({ host }) => masterAt(inspection, host));
    if (!database || !listed || !hasUsableDatabase(master, directory)) return [];
    const { revision, until, bytes = directory.bytes } = database;
    const data = { revision, bytes, contents, until, lostEntries: unappliedEntries(inspection, directory) };
    return [{ way: 'database', node: master.name, path, identity: listed.id, ...data }];
  });
}

export function snapshotFault(
  { whole, revision, until, hosts, empty }: SnapshotFile,
  inspection: Inspection,
): string | undefined {
  if (whole === 'no' || revision === 0) return 'damaged, or not a snapshot';
  if (empty) return 'taken from an empty cluster';
  return until !== undefined || hosts.some((host) => masterAt(inspection, host))
    ? undefined
    : 'taken from different masters';
}

function survivorOn(master: ReachableMaster): SizedSource[] {
  if (!master.answer) return [];
  const { clusterId, revision, bytes, alarms = [] } = master.answer;
  const { until } = ownDirectory(master) ?? {};
  return [
    {
      way: 'survivor',
      node: master.name,
      path: ownPath(master),
      identity: clusterId,
      revision,
      bytes,
      contents: { alarms },
      until,
    },
  ];
}

function copyOf({ master, path, log, revision, until, bytes, contents }: DataHistory): SizedSource {
  return { way: 'copy', node: master.name, path, identity: log.clusterId, revision, bytes, contents, until };
}

function snapshotOn(
  node: string,
  { path, trailer, revision, until, bytes, contents }: SnapshotFile,
): SizedSource {
  return { way: 'snapshot', node, path, identity: trailer, revision, bytes, contents, until };
}
