import { untestedEtcdVersion, versionOfImage } from '../../cluster/etcd/support.ts';
import { quorumOf } from '../../cluster/topology.ts';
import type { RestoreChoices } from '../../run/choices/restore.ts';
import {
  type Directory,
  type Inspection,
  masterAt,
  ownDirectory,
  ownPath,
  type Progress,
  type ReachableMaster,
  reachedIn,
} from './inspection.ts';

/** A readable data directory and how recent its data is. */
export interface DataHistory
  extends
    Progress,
    Required<Pick<Directory, 'path' | 'bytes' | 'log' | 'database'>>,
    Pick<Directory, 'contents'> {
  master: ReachableMaster;
}

export function readableDataDirectories(inspection: Inspection): DataHistory[] {
  return reachedIn(inspection).flatMap((master) =>
    master.directories.flatMap((directory) => {
      const { log, database } = directory;
      if (!log || !database || !etcdAccepts(master, directory)) return [];
      return [{ ...directory, log, database, revision: database.revision, master }];
    }),
  );
}

/** etcd verifies every byte itself, and logs the corruption when it exits. */
function etcdAccepts(master: ReachableMaster, { path, database }: Directory): boolean {
  const { host, answer } = master;
  if (path === ownPath(master)) {
    if (answer) return true;
    if (host && host.log.dataCorrupt + host.data.faults.length > 0) return false;
  }
  return !database?.stale;
}

/** How many committed log entries the directory's database lacks, as far as its cluster's WALs can be read. */
export function unappliedEntries(inspection: Inspection, { database }: Directory): number {
  if (database?.applied === undefined) return 0;
  const commits = reachedIn(inspection)
    .flatMap((master) => ownDirectory(master)?.log ?? [])
    .filter(({ memberId }) => database.members.some(({ id }) => id === memberId))
    .map(({ commit }) => commit);
  return Math.max(database.applied, ...commits) - database.applied;
}

/** Whether the database can be restored without its WAL. Its pages are checked before anything is stopped. */
export function hasUsableDatabase(master: ReachableMaster, { path, database }: Directory): boolean {
  return (
    database !== undefined && !(path === ownPath(master) && !master.answer && master.host?.databaseDamaged)
  );
}

/** Data directories of the newest cluster, excluding removed members, best first. */
export function rankDataDirectories(inspection: Inspection): DataHistory[] {
  const all = readableDataDirectories(inspection);
  const clusterId = all.toSorted(newestFirst)[0]?.log.clusterId;
  const own = all.filter(({ log }) => log.clusterId === clusterId);
  const removed = own.flatMap(({ database }) => database.removed);
  return own
    .filter(({ log }) => !removed.includes(log.memberId))
    .toSorted(
      (one, other) =>
        longestFirst(one.log, other.log) ||
        readiness(other) - readiness(one) ||
        Number(mayBeRejected(one)) - Number(mayBeRejected(other)) ||
        other.log.commit - one.log.commit,
    );
}

/** Why the positions read from the files cannot be trusted to show which data is newest. */
export function whyNotComparable(inspection: Inspection): string | undefined {
  for (const { name, host, directories } of reachedIn(inspection)) {
    const version =
      untestedEtcdVersion(versionOfImage(host?.image)) ??
      directories.find(({ untestedVersion }) => untestedVersion)?.untestedVersion;
    if (version) return `cpr is not tested with the files of etcd ${version} on ${name}`;
    const unknown = directories.find(({ unknownFormat }) => unknownFormat);
    if (unknown) return `the files in ${unknown.path} on ${name} are unreadable or have an unknown format`;
  }
  return undefined;
}

/** Raft's election order. Revisions are not comparable: each database lags its log by a different amount. */
function longestFirst(one: DataHistory['log'], other: DataHistory['log']): number {
  return other.term - one.term || other.index - one.index;
}

function readiness(history: DataHistory): number {
  return Number(isInPlace(history)) + Number(isRunning(history));
}

/** The member is down, and the log in which it would have reported corruption could not be read. */
export function mayBeRejected(history: DataHistory): boolean {
  return isInPlace(history) && !isRunning(history) && history.master.host?.logUnreadable === true;
}

/** The directory is the one from which its master's member starts. */
export function isInPlace({ path, master }: DataHistory): boolean {
  return path === ownPath(master);
}

/** The member kept running through the quorum loss, so its data cannot have been reverted. */
export function isRunning(history: DataHistory): boolean {
  return isInPlace(history) && history.master.answer !== undefined;
}

/** For data without comparable logs. Time takes precedence: a manual restore may have lowered the revision. */
export function newestFirst(one: Progress, other: Progress): number {
  const laterMs = Date.parse(other.until ?? '') - Date.parse(one.until ?? '');
  return Math.abs(laterMs) > 60_000 ? laterMs : other.revision - one.revision;
}

/** One directory per master if together they form a quorum; otherwise empty. */
export function quorumAmong(inspection: Inspection, choices: RestoreChoices): DataHistory[] {
  const ranked = rankDataDirectories(inspection);
  const voters = ranked[0]?.database.members ?? [];
  const eligible = ranked.filter(
    (history) =>
      voters.some(
        ({ id, host }) => id === history.log.memberId && masterAt(inspection, host) === history.master.name,
      ) && whyCannotVote(history, inspection, choices) === undefined,
  );
  const each = reachedIn(inspection).flatMap(
    ({ name }) => eligible.find(({ master }) => master.name === name) ?? [],
  );
  return each.length >= quorumOf(voters.length) ? each : [];
}

/** Why the member must not vote again: it may have lost writes that it acknowledged. A copy can still be restored. */
export function whyCannotVote(
  { master, log, revision }: DataHistory,
  inspection: Inspection,
  { setBack }: RestoreChoices,
): string | undefined {
  if (setBack?.includes(master.name)) return 'declared as reverted to older data';
  if (revision < restoredAt(inspection)) return 'predates an earlier restore attempt';
  const later = master.directories.find(
    (other) => other.log?.clusterId === log.clusterId && longestFirst(log, other.log) > 0,
  );
  if (later) return `the log in ${later.path} is further ahead`;
  // A database shows how far the member got even if its WAL is lost.
  const newer = master.directories.find(
    ({ database }) =>
      database?.members.some(({ id }) => id === log.memberId) &&
      database.revision > revision &&
      (database.applied ?? 0) > log.index,
  );
  return newer && `the database in ${newer.path} is further ahead`;
}

export function restoredAt(inspection: Inspection): number {
  return Math.max(0, ...reachedIn(inspection).map((master) => master.restoredAt));
}
