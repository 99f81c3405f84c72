import { isRunning, newestFirst, type Past, rankedPasts } from './pasts.ts';
import type { Source } from './plan/pins.ts';
import {
  dataDirectory,
  masterAt,
  ownDirectory,
  type Reached,
  reachedIn,
  type SnapshotFile,
  type Survey,
} from './survey.ts';

export type Sized = Source & { bytes: number };

/** Everything that a cluster could be restored from, what loses least first. */
export function sourcesIn(survey: Survey): Sized[] {
  const masters = reachedIn(survey);
  const pasts = rankedPasts(survey);
  // A member whose files were deleted under it still has its database open.
  const withoutFiles = masters.filter(
    ({ name }) => !pasts.some((past) => isRunning(past) && past.master.name === name),
  );
  const withoutLog = [
    ...withoutFiles.flatMap(survivorOn),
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
  return [...newer, ...withLog, ...withoutLog.filter((one) => !newer.includes(one))];
}

export function snapshotFault(
  { whole, revision, until, hosts }: SnapshotFile,
  survey: Survey,
): string | undefined {
  if (whole === 'no' || revision === 0) return 'it is damaged, or no snapshot';
  return until !== undefined || hosts.some((host) => masterAt(survey, host))
    ? undefined
    : 'it is of other masters';
}

function survivorOn(master: Reached): Sized[] {
  if (!master.answer) return [];
  const { clusterId, revision, bytes } = master.answer;
  const { until } = ownDirectory(master) ?? {};
  return [
    {
      way: 'survivor',
      node: master.name,
      path: dataDirectory,
      identity: clusterId,
      revision,
      bytes,
      ...(until && { until }),
    },
  ];
}

function copyOf({ master, path, log, revision, until, bytes }: Past): Sized {
  return {
    way: 'copy',
    node: master.name,
    path,
    identity: log.clusterId,
    revision,
    bytes,
    ...(until && { until }),
  };
}

function snapshotOn(node: string, { path, trailer, revision, until, bytes }: SnapshotFile): Sized {
  return { way: 'snapshot', node, path, identity: trailer, revision, bytes, ...(until && { until }) };
}
