import { quorumOf } from '../cluster/etcd/assessment/quorum.ts';
import type { RestoreChoices } from './choices.ts';
import {
  dataDirectory,
  type Directory,
  masterAt,
  type Progress,
  type Reached,
  reachedIn,
  type Survey,
} from './survey.ts';

/** A data directory that can be read, and how far it has come. */
export interface Past
  extends Progress, Required<Omit<Directory, 'until' | 'contents'>>, Pick<Directory, 'contents'> {
  master: Reached;
}

export function readablePasts(survey: Survey): Past[] {
  return reachedIn(survey).flatMap((master) =>
    master.directories.flatMap((directory) => {
      const { log, database, path } = directory;
      if (!log || !database || (path === dataDirectory && isCorrupt(master))) return [];
      return [{ ...directory, log, database, revision: database.revision, master }];
    }),
  );
}

/** etcd itself checks every byte, and says so when it gives up. */
function isCorrupt({ host, answer }: Reached): boolean {
  return !answer && host !== undefined && host.log.dataCorrupt + host.data.faults.length > 0;
}

/** Whether the database can be restored without its WAL. Its pages are checked before anything is stopped. */
export function hasUsableDatabase({ host, answer }: Reached, { path, database }: Directory): boolean {
  return database !== undefined && !(path === dataDirectory && !answer && host?.databaseDamaged);
}

/** Those of the newest cluster whose members were not removed, the best first. */
export function rankedPasts(survey: Survey): Past[] {
  const all = readablePasts(survey);
  const clusterId = all.toSorted(newestFirst)[0]?.log.clusterId;
  const own = all.filter(({ log }) => log.clusterId === clusterId);
  const removed = own.flatMap(({ database }) => database.removed);
  return own
    .filter(({ log }) => !removed.includes(log.memberId))
    .toSorted((one, other) => longestFirst(one.log, other.log) || readiness(other) - readiness(one));
}

/** As Raft elects. Not by revision: each database lags behind its log by another amount. */
function longestFirst(one: Past['log'], other: Past['log']): number {
  return other.term - one.term || other.index - one.index;
}

function readiness(past: Past): number {
  return Number(past.path === dataDirectory) + Number(isRunning(past));
}

/** Its member has run through the loss of the quorum, so nobody has set it back since. */
export function isRunning({ path, master }: Past): boolean {
  return path === dataDirectory && master.answer !== undefined;
}

/** Where there are no logs of one cluster to compare. Time comes first: a restore by hand may have lowered the revision. */
export function newestFirst(one: Progress, other: Progress): number {
  const laterMs = Date.parse(other.until ?? '') - Date.parse(one.until ?? '');
  return Math.abs(laterMs) > 60_000 ? laterMs : other.revision - one.revision;
}

/** One directory for each master, if together they are a quorum; else none. */
export function quorumAmong(survey: Survey, choices: RestoreChoices): Past[] {
  const ranked = rankedPasts(survey);
  const voters = ranked[0]?.database.members ?? [];
  const fit = ranked.filter(
    (past) =>
      voters.some(
        ({ id, host }) => id === past.log.memberId && masterAt(survey, host) === past.master.name,
      ) && whyLost(past, survey, choices) === undefined,
  );
  const each = reachedIn(survey).flatMap(({ name }) => fit.find(({ master }) => master.name === name) ?? []);
  return each.length >= quorumOf(voters.length) ? each : [];
}

/** Why it must not vote again: it may have acknowledged what it no longer has. A copy of it is still good for a restore. */
export function whyLost(
  { master, log, revision }: Past,
  survey: Survey,
  { setBack }: RestoreChoices,
): string | undefined {
  if (setBack?.includes(master.name)) return 'it is said to have been set back';
  if (revision < restoredAt(survey)) return 'a restore has begun since';
  const later = master.directories.find(
    (other) => other.log?.clusterId === log.clusterId && longestFirst(log, other.log) > 0,
  );
  return later && `the log in ${later.path} has come further`;
}

export function restoredAt(survey: Survey): number {
  return Math.max(0, ...reachedIn(survey).map((master) => master.restoredAt));
}
