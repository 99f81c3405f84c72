import { platformOf } from '../../../platform/index.ts';
import { type RestoreChoices, stagedPath } from '../../../run/choices/restore.ts';
import type { RecoveryRequest } from '../../../run/run.ts';
import { listOf, sentenceCase } from '../../../text.ts';
import {
  type DataHistory,
  isInPlace,
  isRunning,
  newestFirst,
  quorumAmong,
  readableDataDirectories,
  restoredAt,
  whyNotComparable,
} from '../data-directories.ts';
import { progressText } from '../facts.ts';
import { highestRevision, type Inspection, mastersWhere, type ReachableMaster } from '../inspection.ts';
import { checkDiskSpace } from '../preflight/masters.ts';
import { checkSource, uncheckedOf } from '../preflight/source.ts';
import { checkSourceMembers } from '../preflight/topology.ts';
import type { QuorumPreflightFailure } from '../refusals.ts';
import { type SizedSource, sourcesIn } from '../sources.ts';
import { type QuorumParameters } from './parameters.ts';
import { sourceText, whyThisSource } from './text.ts';

export interface ChosenMethod extends Pick<
  QuorumParameters,
  'first' | 'asTheyAre' | 'restore' | 'fenced' | 'intact' | 'alarms'
> {
  because: string;
}

/** Matches the platform's scripts: more than ten days of writes at a thousand per second. */
export const revisionBump = 1_000_000_000;

/** The method with the least data loss, or the one requested. Never restores if the old members can form a quorum. */
export function chooseMethod(
  inspection: Inspection,
  request: RecoveryRequest,
): ChosenMethod | QuorumPreflightFailure {
  const { restore: choices = {}, node } = request;
  const quorum = quorumAmong(inspection, choices);
  const way = choices.snapshot === undefined ? choices.way : 'snapshot';
  if (quorum.length > 0) return asTheyAre(inspection, quorum, { ...choices, ...(way && { way }) });

  const all = [...expectedSource(inspection, request), ...sourcesIn(inspection)];
  const source = all.find((one) => one.way === (way ?? one.way) && one.node === (node ?? one.node));
  const encrypted = way === undefined ? checkEncryptedCopy(inspection, source) : undefined;
  if (encrypted) return encrypted;
  if (!source) return ['NothingToRestore', noSourceMessage(inspection, all[0])];
  return (
    checkSourceMembers(inspection, source) ??
    checkSource(inspection, source, request) ??
    checkDiskSpace(inspection, source) ??
    restoreFrom(inspection, source, all)
  );
}

/** Describes a snapshot that is not on the master yet. It is uploaded only if this dry run produces a plan. */
function expectedSource(inspection: Inspection, { staged, node }: RecoveryRequest): SizedSource[] {
  const [reached] = mastersWhere(inspection, ({ name }) => name === node);
  if (!staged?.expected || reached === undefined) return [];
  const { bytes, revision } = staged.expected;
  return [{ way: 'snapshot', node: reached, path: stagedPath(staged.id), identity: '', bytes, revision }];
}

function asTheyAre(
  inspection: Inspection,
  quorum: DataHistory[],
  { way = 'as-they-are', intact = [] }: RestoreChoices,
): ChosenMethod | QuorumPreflightFailure {
  const nodes = quorum.map(({ master }) => master.name);
  const andQuorum = inspection.masters.length === 1 ? '' : ' and can form a quorum';
  const readable = `the data on ${listOf(nodes)} is readable${andQuorum}`;
  if (way !== 'as-they-are')
    return ['NothingNeedsLosing', `${readable}, so a method that loses writes is not allowed`];
  const diagnosis =
    nodes.length > 1
      ? 'these members are just failing to start or to reach each other'
      : 'the member is just failing to start';
  if (quorum.every((history) => isInPlace(history) && history.master.manifest === 'in-place'))
    return ['NothingNeedsLosing', `${readable}; ${diagnosis}`];
  const stopped = quorum.filter((history) => !isRunning(history)).map(({ master }) => master.name);
  const doubtful = stopped.filter((name) => !intact.includes(name));
  if (doubtful.length > 0)
    return [
      'DataMayBeSetBack',
      `${readable}. Starting it loses nothing, unless it was reverted to older data on ${listOf(doubtful)}`,
    ];
  return {
    because: `${sentenceCase(readable)}, so no restore is needed.`,
    first: nodes[0]!,
    asTheyAre: quorum.map(({ master, path }) => ({ node: master.name, path })),
    // These members may have lost writes that they acknowledged, so they must not vote.
    fenced: mastersWhere(
      inspection,
      (master) => !nodes.includes(master.name) && canStart(inspection, master),
    ),
    intact: stopped,
    alarms: quorum[0]?.contents?.alarms ?? [],
  };
}

/** A member without data may start as well: with an empty log, or as a cluster of its own. */
function canStart(inspection: Inspection, { name }: ReachableMaster): boolean {
  return (
    platformOf(inspection).members.startsWithoutData ||
    readableDataDirectories(inspection).some((history) => history.master.name === name && isInPlace(history))
  );
}

function checkEncryptedCopy(
  { encryptedCopy: copy, backupsUnreadable }: Inspection,
  source: SizedSource | undefined,
): QuorumPreflightFailure | undefined {
  if (backupsUnreadable !== undefined) {
    const onMasters = source
      ? `the best source on the masters is \`--way ${source.way}\``
      : 'no master has an intact database or snapshot';
    return ['BackupsUnreadable', `a backup may have the newest data (${backupsUnreadable}); ${onMasters}`];
  }
  if (!copy || (source && (source.revision === copy.revision || newestFirst(source, copy) <= 0)))
    return undefined;
  return [
    'SnapshotEncrypted',
    `the newest data is the encrypted copy ${copy.path}, at ${progressText(copy)}`,
  ];
}

function noSourceMessage(inspection: Inspection, best: SizedSource | undefined): string {
  if (whyNotComparable(inspection)) return 'no source matches the requested options';
  if (!best) return 'no master has an intact database or snapshot';
  return `no source matches the requested options; the best available source is ${sourceText(best)}`;
}

function restoreFrom(inspection: Inspection, chosen: SizedSource, all: SizedSource[]): ChosenMethod {
  // Omits the size, which can change even if the data does not.
  const { way, node, path, identity, revision, until, lostEntries } = chosen;
  const source = {
    way,
    node,
    path,
    identity,
    revision,
    ...(until && { until }),
    ...(lostEntries && { lostEntries }),
  };
  const others = mastersWhere(inspection, ({ name }) => name !== source.node);
  // Clients have seen the revisions of the lost writes. A log entry adds at most one.
  const reached = all.map((one) => one.revision + (one.lostEntries ?? 0));
  const known = [highestRevision(inspection), restoredAt(inspection), ...reached];
  const notComparable = whyNotComparable(inspection);
  return {
    because: notComparable
      ? `This run was asked to use ${sourceText(chosen)}. It may not be the newest data: ${notComparable}.`
      : whyThisSource(chosen, all, inspection.masters.length),
    first: source.node,
    asTheyAre: [],
    restore: {
      source,
      raisedTo: Math.max(...known) + revisionBump,
      unchecked: uncheckedOf(inspection, chosen),
      ...(notComparable && { notCompared: true }),
    },
    alarms: chosen.contents?.alarms ?? [],
    // A stopped survivor can no longer be queried, so it is fenced last.
    fenced: [...others, source.node],
    intact: [],
  };
}
