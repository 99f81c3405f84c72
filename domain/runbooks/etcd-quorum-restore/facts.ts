import { type Evidence, evidenceFrom } from '../../cluster/reading.ts';
import type { RestoreChoices } from '../../run/choices/restore.ts';
import { listOf, timeText } from '../../text.ts';
import {
  type DataHistory,
  hasUsableDatabase,
  mayBeRejected,
  rankDataDirectories,
  readableDataDirectories,
  whyCannotVote,
} from './data-directories.ts';
import {
  type Directory,
  type EtcdNodeState,
  type Inspection,
  ownDirectory,
  type Progress,
  type ReachableMaster,
} from './inspection.ts';
import { snapshotFault } from './sources.ts';

/** One line for each master's member, data directories and snapshots. */
export function inspectionFacts(inspection: Inspection, choices: RestoreChoices): Evidence[] {
  return inspection.masters.flatMap(({ name, seen }) => {
    if (!seen.known) return [{ fact: seen.why, source: seen.source }];
    const { directories, snapshots, answer } = seen.value;
    const files = [
      ...directories.map(
        (directory) =>
          `${directory.path}: ${directoryFact({ name, ...seen.value }, directory, inspection, choices)}${alarmText(directory)}`,
      ),
      ...snapshots.map(
        (file) => `${file.path}: ${snapshotFault(file, inspection) ?? progressText(file)}${alarmText(file)}`,
      ),
    ];
    const facts = [memberFact(seen.value), ...(answer?.hasLeader ? [] : files)];
    return evidenceFrom(
      seen.source,
      facts.map((fact) => `${name}: ${fact}`),
    );
  });
}

function memberFact(nodeState: EtcdNodeState): string {
  const { answer, listening, manifest } = nodeState;
  if (nodeState.leadsEmptyCluster) return 'etcd has lost its data and started an empty cluster of its own';
  if (answer) return `etcd is running ${answer.hasLeader ? 'with' : 'without'} a leader`;
  if (listening) return 'etcd is running but unresponsive';
  const lacks = [manifest !== 'in-place' && 'no manifest', !ownDirectory(nodeState) && 'no data'].filter(
    Boolean,
  );
  const lacking = lacks.length > 0 ? `; it has ${lacks.join(' and ')}` : '';
  return `etcd is not running${lacking}`;
}

function alarmText({ contents }: Pick<Directory, 'contents'>): string {
  return contents?.alarms?.length ? `; alarm ${listOf(contents.alarms)}` : '';
}

function damageFact(master: ReachableMaster, directory: Directory): string {
  if (directory.empty) return 'an empty cluster, without the objects that the installation created';
  if (!directory.database) return 'the database is missing, empty or unreadable';
  const progress = progressText(directory.database);
  if (!hasUsableDatabase(master, directory))
    return `etcd reports a damaged database, so ${progress} is not used`;
  return directory.database.stale
    ? `the database is older than its Raft snapshot, at ${progress}`
    : `the WAL or a Raft snapshot is damaged or missing; the database is at ${progress}`;
}

function directoryFact(
  master: ReachableMaster,
  directory: Directory,
  inspection: Inspection,
  choices: RestoreChoices,
): string {
  if (directory.untestedVersion) return `written by etcd ${directory.untestedVersion}, so not compared`;
  if (directory.unknownFormat) return 'unreadable or in an unknown format, so not compared';
  const matches = (history: DataHistory) =>
    history.master.name === master.name && history.path === directory.path;
  const history = readableDataDirectories(inspection).find(matches);
  if (!history) return damageFact(master, directory);
  const lost = rankDataDirectories(inspection).some(matches)
    ? whyCannotVote(history, inspection, choices)
    : 'belongs to a removed member or an earlier cluster';
  const { term, index, commit } = history.log;
  const open = index > commit ? ` (committed ${commit})` : '';
  const caveat = lost ? `; ${lost}` : '';
  const doubt = mayBeRejected(history) ? "; etcd's log could not be read, so the data may be damaged" : '';
  return `term ${term}, index ${index}${open}, ${progressText(history)}${caveat}${doubt}`;
}

/** `revision 5918 (2026-12-18 02:04:31 UTC)`. */
export function progressText({ revision, until }: Progress): string {
  return `revision ${revision} (${until === undefined ? 'time unknown' : timeText(until)})`;
}

export const stuckMessages = {
  'no-manifest': 'the operator has not installed etcd on',
  'not-added': 'the operator has not added a learner for',
  learner: 'the learner has not caught up on',
};
