import { isIpAddress } from '../../../cluster/etcd/addresses.ts';
import { listOf, timeText } from '../../../text.ts';
import { progressText } from '../facts.ts';
import { restoreOn } from '../platforms.ts';
import { masterCount, type QuorumParameters, remainingAlarms, type Source } from './parameters.ts';

export function sourceText({ way, node, path }: Source): string {
  if (way === 'survivor') return `the member still running on ${node}`;
  return `${{ copy: 'a copy of', database: 'the database in', snapshot: 'the snapshot' }[way]} ${path} on ${node}`;
}

/** Tells the approvers of an outdated plan if other data would now be restored. */
export function sourceChanges(before: QuorumParameters, after: QuorumParameters): string[] {
  const [was, is] = [before, after].map(
    ({ restore }) => restore && `${sourceText(restore.source)} at ${progressText(restore.source)}`,
  );
  return was && is && was !== is ? [`the data to restore was ${was}, and is now ${is}`] : [];
}

const reasons: Record<Source['way'], string> = {
  survivor: 'The newest data is in',
  copy: 'The member with the longest log is not responding, so the newest data is in',
  database: 'The WAL cannot be replayed, so the newest usable data is',
  snapshot: 'No usable data directory has newer data than',
};

/** `all` is sorted by data loss, least first. */
export function whyThisSource(source: Source, all: Source[], masters: number): string {
  const isBest = source === all[0];
  const other = isBest ? all.find((one) => one.node !== source.node || one.path !== source.path) : all[0];
  const why = isBest
    ? reasons[source.way]
    : 'Instead of the source with the least data loss, this run was asked to use';
  const label = isBest ? 'Alternative' : 'Least data loss';
  const besides = other
    ? ` ${label}: --way ${other.way} --node ${other.node}, at ${progressText(other)}.`
    : '';
  return `${whyRestore(all, masters)} ${why} ${sourceText(source)}.${besides}`;
}

function whyRestore(all: Source[], masters: number): string {
  if (all[0]?.way === 'database')
    return masters > 1
      ? 'Too few members can start from their files.'
      : 'The only member cannot start from its files.';
  return masters > 1 ? 'Too few members still have their data.' : 'The only member has no usable data.';
}

/** Describes the data loss by revision and time. Promises no more than the source itself shows. */
export function lossText({ restore, lastSeen }: QuorumParameters): string {
  if (!restore) return 'No acknowledged write is lost.';
  return restore.notCompared
    ? 'Kept: the writes committed in the chosen source. Lost: any later write. It is unknown how many there are.'
    : knownLossText(restore.source, lastSeen);
}

function knownLossText(source: Source, lastSeen: QuorumParameters['lastSeen']): string {
  const [log, rest] =
    source.way === 'copy'
      ? [', plus later entries committed in its log', 'the rest of that log, and ']
      : ['', ''];
  const laterWrites: string[] = [];
  if (lastSeen.revision > source.revision) laterWrites.push(`revision ${lastSeen.revision}`);
  if (lastSeen.until !== undefined && lastSeen.until > (source.until ?? ''))
    laterWrites.push(timeText(lastSeen.until));
  // Without its WAL, a database looks like the newest data even if it is not.
  const none = source.way === 'database' ? '' : ' The reachable masters report no later write.';
  const end =
    laterWrites.length > 0 ? ` The reachable masters report writes up to ${listOf(laterWrites)}.` : none;
  const precision =
    source.until === undefined ? '' : ' The kept data may be up to ten seconds newer than the time shown.';
  return `Kept: everything up to ${progressText(source)}${log}. Lost: ${rest}any later write${lostEntriesText(source)}.${end}${precision}`;
}

function lostEntriesText({ way, lostEntries }: Source): string {
  if (way !== 'database') return '';
  if (!lostEntries) return ' (the WAL does not show how many)';
  return ` (at least ${lostEntries} committed WAL ${lostEntries === 1 ? 'entry' : 'entries'})`;
}

export function downtime(params: QuorumParameters): string[] {
  return masterCount(params) > 1
    ? []
    : [
        'Downtime: this is the only master, so the API stays down until etcd and the API server have started, typically one to three minutes plus a minute or two per GiB of data. Running containers continue.',
        ...restoreOn(params).laterDowntime,
      ];
}

/** The number of masters, if there are several. */
export function inWords(params: QuorumParameters): string {
  return masterCount(params) === 5 ? 'five' : 'three';
}

/** Facts that cpr cannot verify, which approvers confirm by approving. */
export function confirmations({ silent, off, intact, restore, alarms }: QuorumParameters): string[] {
  const unconfirmed = silent.filter((node) => !off.includes(node));
  const sentences = unconfirmed.map((node) => `${node} is unreachable and may have newer data.`);
  if (restore && unconfirmed.length > 0)
    sentences.push(`If you can, bring ${listOf(unconfirmed)} back first: that may avoid the data loss.`);
  if (off.length > 0)
    sentences.push(
      `By approving, you confirm that these machines are powered off and will stay off: ${listOf(off)}.`,
    );
  if (restore && alarms?.includes('CORRUPT'))
    sentences.push('By approving, you accept data that has the CORRUPT alarm. The alarm will be disarmed.');
  if (intact.length > 0)
    sentences.push(
      `By approving, you confirm that the data on ${listOf(intact)} was not reverted to an older state.`,
    );
  return sentences;
}

/** Other faults and unknowns that approvers need to know about. */
export function warnings(params: QuorumParameters): string[] {
  const { restore, alarms = [], unauthenticated = [], arbiters = [], empty = [] } = params;
  const cases: [subjects: string[], sentence: (list: string) => string][] = [
    [
      alarms.filter((alarm) => restore && alarm === 'NOSPACE'),
      () =>
        'The data has the NOSPACE alarm. Before etcd starts, the data is compacted and defragmented, and the alarm is disarmed.',
    ],
    [
      remainingAlarms(params),
      (list) => `The data has the ${list} alarm, so etcd will still reject writes after this run.`,
    ],
    [
      restore?.unchecked ?? [],
      (list) =>
        `It is unknown whether this data has the same ${list} as the masters. The first step stops if it finds a difference.`,
    ],
    [
      unauthenticated,
      (list) =>
        `The kubelet on ${list} has no valid client certificate and needs another runbook after this one.`,
    ],
    [
      // A rescue lists a master by its address if it cannot find the name. Node scripts run only on the named node.
      restore ? params.silent.filter(isIpAddress) : [],
      (list) =>
        `cpr cannot fence ${list} unless the address is also the node name. Run \`cpr rescue\` again as soon as such a master is back.`,
    ],
    [
      empty,
      (list) =>
        `etcd on ${list} has started an empty cluster. Whatever was written to that cluster is quarantined, not kept.`,
    ],
    [
      params.mixedImages && restore ? [params.first] : [],
      (first) =>
        `The masters run different images, as during an upgrade. An etcd older than the one on ${first} cannot join; that step then blocks.`,
    ],
    [
      arbiters,
      (list) =>
        `${list} is an arbiter. A restore has not been tested with the etcd operator in that topology.`,
    ],
  ];
  return cases
    .filter(([subjects]) => subjects.length > 0)
    .map(([subjects, sentence]) => sentence(listOf(subjects)));
}
