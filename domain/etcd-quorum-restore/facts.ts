import { type Evidence, evidenceFrom } from '../cluster/reading.ts';
import { listOf } from '../text.ts';
import type { RestoreChoices } from './choices.ts';
import { hasUsableDatabase, type Past, rankedPasts, readablePasts, whyLost } from './pasts.ts';
import { snapshotFault } from './sources.ts';
import {
  type Directory,
  ownDirectory,
  type Progress,
  type Reached,
  type Remains,
  type Survey,
} from './survey.ts';

/** One line for each master's member, data directories and snapshots. */
export function surveyFacts(survey: Survey, choices: RestoreChoices): Evidence[] {
  return survey.masters.flatMap(({ name, seen }) => {
    if (!seen.known) return [{ fact: seen.why, source: seen.source }];
    const { directories, snapshots, answer } = seen.value;
    const files = [
      ...directories.map(
        (directory) =>
          `${directory.path}: ${directoryFact({ name, ...seen.value }, directory, survey, choices)}${alarmText(directory)}`,
      ),
      ...snapshots.map(
        (file) => `${file.path}: ${snapshotFault(file, survey) ?? progressText(file)}${alarmText(file)}`,
      ),
    ];
    const facts = [memberFact(seen.value), ...(answer?.hasLeader ? [] : files)];
    return evidenceFrom(
      seen.source,
      facts.map((fact) => `${name}: ${fact}`),
    );
  });
}

function memberFact(remains: Remains): string {
  const { answer, listening, manifest } = remains;
  if (answer) return `etcd is running ${answer.hasLeader ? 'with' : 'without'} a leader`;
  if (listening) return 'etcd is running but unresponsive';
  const lacks = [manifest !== 'in-place' && 'no manifest', !ownDirectory(remains) && 'no data'].filter(
    Boolean,
  );
  return `etcd is not running${lacks.length > 0 ? `; it has ${lacks.join(' and ')}` : ''}`;
}

function alarmText({ contents }: Pick<Directory, 'contents'>): string {
  return contents?.alarms?.length ? `; alarm ${listOf(contents.alarms)}` : '';
}

function damageFact(master: Reached, directory: Directory): string {
  if (!directory.database) return 'unreadable';
  const progress = progressText(directory.database);
  return hasUsableDatabase(master, directory)
    ? `the WAL is damaged; the database is at ${progress}`
    : `etcd reports a damaged database, so ${progress} is not used`;
}

function directoryFact(
  master: Reached,
  directory: Directory,
  survey: Survey,
  choices: RestoreChoices,
): string {
  const isIt = (past: Past) => past.master.name === master.name && past.path === directory.path;
  const past = readablePasts(survey).find(isIt);
  if (!past) return damageFact(master, directory);
  const lost = rankedPasts(survey).some(isIt)
    ? whyLost(past, survey, choices)
    : 'belongs to a removed member or an earlier cluster';
  const { term, index, commit } = past.log;
  const open = index > commit ? ` (committed ${commit})` : '';
  return `term ${term}, index ${index}${open}, ${progressText(past)}${lost ? `; ${lost}` : ''}`;
}

/** `revision 5918 (2026-12-18 02:04:31 UTC)`. */
export function progressText({ revision, until }: Progress): string {
  return `revision ${revision} (${until === undefined ? 'time unknown' : timeText(until)})`;
}

export function timeText(time: string): string {
  return `${time.slice(0, 19).replace('T', ' ')} UTC`;
}
