import { hasUsableDatabase, isRunning, newestFirst, type Past, rankedPasts, readablePasts } from './pasts.ts';
import type { Source } from './plan/pins.ts';
import {
  type Contents,
  dataDirectory,
  masterAt,
  ownDirectory,
  type Reached,
  reachedIn,
  type SnapshotFile,
  type Survey,
} from './survey.ts';

export type Sized = Source & { bytes: number; contents?: Contents | undefined };

/** Every possible restore source, sorted by data loss, least first. */
export function sourcesIn(survey: Survey): Sized[] {
  const masters = reachedIn(survey);
  const pasts = rankedPasts(survey);
  // A running member whose files were deleted still has its database open.
  const withoutFiles = masters.filter(
    ({ name }) => !pasts.some((past) => isRunning(past) && past.master.name === name),
  );
  const databases = masters.flatMap((master) => databasesOn(master, survey));
  const withDamagedLog = databases.filter((one) => !readablePasts(survey).some((past) => isOf(past, one)));
  const withoutLog = [
    ...withoutFiles.flatMap(survivorOn),
    ...withDamagedLog,
    ...masters.flatMap(({ name, snapshots }) =>
      snapshots
        .filter((file) => snapshotFault(file, survey) === undefined)
        .map((file) => snapshotOn(name, file)),
    ),
  ].toSorted(newestFirst);
  const withLog = pasts.flatMap((past) =>
    (isRunning(past) ? survivorOn(past.master) : []).concat(copyOf(past)),
  );
  const newer = withoutLog.filter((one) => withLog.every((other) => newestFirst(one, other) < 0));
  // Only etcd verifies WAL checksums. If it rejects a copy, the database alone can still be chosen.
  const lastResort = databases.filter((one) => pasts.some((past) => isOf(past, one)));
  return [...newer, ...withLog, ...withoutLog.filter((one) => !newer.includes(one)), ...lastResort];
}

function isOf({ master, path }: Past, source: Source): boolean {
  return master.name === source.node && path === source.path;
}

function databasesOn(master: Reached, survey: Survey): Sized[] {
  return master.directories.flatMap((directory) => {
    const { path, database, contents } = directory;
    const listed = database?.members.find(({ host }) => masterAt(survey, host));
    if (!database || !listed || !hasUsableDatabase(master, directory)) return [];
    const { revision, until, bytes = directory.bytes } = database;
    return [
      {
        way: 'database',
        node: master.name,
        path,
        identity: listed.id,
        revision,
        bytes,
        contents,
        ...(until && { until }),
      },
    ];
  });
}

export function snapshotFault(
  { whole, revision, until, hosts }: SnapshotFile,
  survey: Survey,
): string | undefined {
  if (whole === 'no' || revision === 0) return 'damaged, or not a snapshot';
  return until !== undefined || hosts.some((host) => masterAt(survey, host))
    ? undefined
    : 'taken from different masters';
}

function survivorOn(master: Reached): Sized[] {
  if (!master.answer) return [];
  const { clusterId, revision, bytes, alarms = [] } = master.answer;
  const { until } = ownDirectory(master) ?? {};
  return [
    {
      way: 'survivor',
      node: master.name,
      path: dataDirectory,
      identity: clusterId,
      revision,
      bytes,
      contents: { alarms },
      ...(until && { until }),
    },
  ];
}

function copyOf({ master, path, log, revision, until, bytes, contents }: Past): Sized {
  return {
    way: 'copy',
    node: master.name,
    path,
    identity: log.clusterId,
    revision,
    bytes,
    contents,
    ...(until && { until }),
  };
}

function snapshotOn(node: string, { path, trailer, revision, until, bytes, contents }: SnapshotFile): Sized {
  return {
    way: 'snapshot',
    node,
    path,
    identity: trailer,
    revision,
    bytes,
    contents,
    ...(until && { until }),
  };
}
