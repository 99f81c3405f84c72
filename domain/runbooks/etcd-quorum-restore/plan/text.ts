import { listOf } from '../../../text.ts';
import { progressText, timeText } from '../facts.ts';
import { type QuorumParameters, remainingAlarms, type Source } from './parameters.ts';

export function sourceText({ way, node, path }: Source): string {
  if (way === 'survivor') return `the member still running on ${node}`;
  return `${{ copy: 'a copy of', database: 'the database in', snapshot: 'the snapshot' }[way]} ${path} on ${node}`;
}

const reasons: Record<Source['way'], string> = {
  survivor: 'The newest data is in',
  copy: 'The member with the longest log is not responding, so the newest data is in',
  database: 'A WAL is damaged, so the newest usable data is',
  snapshot: 'No usable data directory has newer data than',
};

/** `all` is sorted by data loss, least first. */
export function whyThisSource(source: Source, all: Source[]): string {
  const isBest = source === all[0];
  const other = isBest ? all.find((one) => one.node !== source.node || one.path !== source.path) : all[0];
  const why = isBest
    ? reasons[source.way]
    : 'Instead of the source with the least data loss, this run was asked to use';
  const besides = other
    ? ` ${isBest ? 'Alternative' : 'Least data loss'}: --way ${other.way} --node ${other.node}, at ${progressText(other)}.`
    : '';
  return `Too few members still have their data. ${why} ${sourceText(source)}.${besides}`;
}

/** Describes the data loss by revision and time. Promises no more than the source itself shows. */
export function lossText({ restore, lastSeen }: QuorumParameters): string {
  if (!restore) return 'No acknowledged write is lost.';
  const { source } = restore;
  const [log, rest] =
    source.way === 'copy'
      ? [', plus later entries committed in its log', 'the rest of that log, and ']
      : ['', ''];
  const laterWrites = [
    ...(lastSeen.revision > source.revision ? [`revision ${lastSeen.revision}`] : []),
    ...(lastSeen.until !== undefined && lastSeen.until > (source.until ?? '')
      ? [timeText(lastSeen.until)]
      : []),
  ];
  const end = laterWrites.length > 0 ? `writes up to ${listOf(laterWrites)}` : 'no later write';
  const precision =
    source.until === undefined ? '' : ' The kept data may be up to ten seconds newer than the time shown.';
  return `Kept: everything up to ${progressText(source)}${log}. Lost: ${rest}any later write. The reachable masters report ${end}.${precision}`;
}

/** Facts that cpr cannot verify, which approvers confirm by approving. */
export function confirmations({ silent, off, intact, restore, alarms }: QuorumParameters): string[] {
  const unconfirmed = silent.filter((node) => !off.includes(node));
  return [
    ...unconfirmed.map((node) => `${node} is unreachable and may have newer data.`),
    ...(off.length > 0
      ? [`By approving, you confirm that these machines are powered off and will stay off: ${listOf(off)}.`]
      : []),
    ...(restore && alarms?.includes('CORRUPT')
      ? ['By approving, you accept data that has the CORRUPT alarm. The alarm will be disarmed.']
      : []),
    ...(intact.length > 0
      ? [`By approving, you confirm that the data on ${listOf(intact)} was not reverted to an older state.`]
      : []),
  ];
}

/** Other faults and unknowns that approvers need to know about. */
export function warnings(pins: QuorumParameters): string[] {
  const { restore, alarms = [], unauthenticated = [], arbiters = [] } = pins;
  const cases: [subjects: string[], sentence: (list: string) => string][] = [
    [
      alarms.filter((alarm) => restore && alarm === 'NOSPACE'),
      () =>
        'The data has the NOSPACE alarm. Before etcd starts, the data is compacted and defragmented, and the alarm is disarmed.',
    ],
    [
      remainingAlarms(pins),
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
      arbiters,
      (list) =>
        `${list} is an arbiter. A restore has not been tested with the etcd operator in that topology.`,
    ],
  ];
  return cases
    .filter(([subjects]) => subjects.length > 0)
    .map(([subjects, sentence]) => sentence(listOf(subjects)));
}

export const afterRestoreAdvice =
  'If operators or pod networking do not recover: restart the kubelets, force a rollout of etcd, kube-apiserver, kube-controller-manager and kube-scheduler, and rebuild the OVN databases. `cpr explain EtcdQuorumRestore` has the details.';
