import type { RecoveryRequest } from '../../run/run.ts';
import { listOf } from '../../text.ts';
import type { RestoreChoices } from '../choices.ts';
import { progressText } from '../facts.ts';
import { roomObjection } from '../guards/masters.ts';
import { sourceObjection, uncheckedOf } from '../guards/source.ts';
import { isRunning, newestFirst, type Past, quorumAmong, readablePasts, restoredAt } from '../pasts.ts';
import type { Against } from '../refusals.ts';
import { type Sized, sourcesIn } from '../sources.ts';
import { dataDirectory, highestRevision, reachedIn, type Survey } from '../survey.ts';
import type { QuorumPins } from './pins.ts';
import { sourceText, whyThisSource } from './words.ts';

export interface Chosen extends Pick<
  QuorumPins,
  'first' | 'asTheyAre' | 'restore' | 'fenced' | 'intact' | 'alarms'
> {
  because: string;
}

/** Matches the platform's scripts: more than ten days of writes at a thousand per second. */
const raiseBy = 1_000_000_000;

/** The method with the least data loss, or the one requested. Never restores if the old members can form a quorum. */
export function chooseWay(survey: Survey, request: RecoveryRequest): Chosen | Against {
  const { restore: choices = {}, node } = request;
  const quorum = quorumAmong(survey, choices);
  const way = choices.snapshot === undefined ? choices.way : 'snapshot';
  if (quorum.length > 0) return asTheyAre(survey, quorum, { ...choices, ...(way && { way }) });

  const all = sourcesIn(survey);
  const source = all.find((one) => one.way === (way ?? one.way) && one.node === (node ?? one.node));
  const encrypted = way === undefined ? encryptedObjection(survey, source) : undefined;
  if (encrypted) return encrypted;
  if (!source) return ['NothingToRestore', nothingLike(all[0])];
  return (
    sourceObjection(survey, source, request) ??
    roomObjection(survey, source) ??
    restoreFrom(survey, source, all)
  );
}

function asTheyAre(
  survey: Survey,
  quorum: Past[],
  { way = 'as-they-are', intact = [] }: RestoreChoices,
): Chosen | Against {
  const nodes = quorum.map(({ master }) => master.name);
  const readable = `the data on ${listOf(nodes)} is readable and can form a quorum`;
  if (way !== 'as-they-are')
    return ['NothingNeedsLosing', `${readable}, so a method that loses writes is not allowed`];
  if (quorum.every(({ path, master }) => path === dataDirectory && master.manifest === 'in-place'))
    return [
      'NothingNeedsLosing',
      `${readable}; these members are just failing to start or to reach each other`,
    ];
  const stopped = quorum.filter((past) => !isRunning(past)).map(({ master }) => master.name);
  const doubtful = stopped.filter((name) => !intact.includes(name));
  if (doubtful.length > 0)
    return [
      'DataMayBeSetBack',
      `${readable}. Starting it loses nothing, unless it was reverted to older data on ${listOf(doubtful)}`,
    ];
  return {
    because: `The data on ${listOf(nodes)} is readable and can form a quorum, so no restore is needed.`,
    first: nodes[0]!,
    asTheyAre: quorum.map(({ master, path }) => ({ node: master.name, path })),
    // These members may have lost writes that they acknowledged, so they must not vote.
    fenced: readablePasts(survey)
      .filter(({ master, path }) => path === dataDirectory && !nodes.includes(master.name))
      .map(({ master }) => master.name),
    intact: stopped,
    alarms: quorum[0]?.contents?.alarms ?? [],
  };
}

function encryptedObjection({ encryptedCopy: copy }: Survey, source: Sized | undefined): Against | undefined {
  if (!copy || (source && (source.revision === copy.revision || newestFirst(source, copy) <= 0)))
    return undefined;
  return [
    'SnapshotEncrypted',
    `the newest data is the encrypted copy ${copy.path}, at ${progressText(copy)}`,
  ];
}

function nothingLike(best: Sized | undefined): string {
  if (!best) return 'no master has a readable data directory or snapshot';
  return `no source matches the requested options; the best available source is ${sourceText(best)}`;
}

function restoreFrom(survey: Survey, chosen: Sized, all: Sized[]): Chosen {
  // Omits the size, which can change even if the data does not.
  const { way, node, path, identity, revision, until } = chosen;
  const source = { way, node, path, identity, revision, ...(until && { until }) };
  const others = reachedIn(survey)
    .map(({ name }) => name)
    .filter((name) => name !== source.node);
  const known = [highestRevision(survey), restoredAt(survey), ...all.map((one) => one.revision)];
  return {
    because: whyThisSource(chosen, all),
    first: source.node,
    asTheyAre: [],
    restore: { source, raisedTo: Math.max(...known) + raiseBy, unchecked: uncheckedOf(survey, chosen) },
    alarms: chosen.contents?.alarms ?? [],
    // A stopped survivor can no longer be queried, so it is fenced last.
    fenced: [...others, source.node],
    intact: [],
  };
}
