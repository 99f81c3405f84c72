import { type Reading, unknown } from '../../domain/cluster/reading.ts';
import type { KindSize, MemberSpace, SpaceMeasured } from '../../domain/etcd-space/look.ts';
import { mapReading, readingOf } from '../cluster/readings.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { linesOf, type Values } from '../connections/node/script-values.ts';
import { parseAlarms, parseRead, type Self } from '../etcd/parse/etcdctl.ts';
import { failure, messageOf } from '../failure.ts';

/** Longer than the sum of the script's timeouts. */
const MEASURE_MS = 30_000;
/** The time spent measuring objects, and the timeout for a slow page. Objects not reached in time are counted. */
const inAct = { seconds: 90, timeoutMs: 150_000 };
/** An observation must complete within one minute. */
const inLook = { seconds: 15, timeoutMs: 25_000 };
const READ_ONLY = 'observe';

/** The state that a member reports on its own master. */
export interface MemberMeasured extends MemberSpace {
  node: string;
  /** From a linearizable read. Absent if the read failed. */
  answer?: Self & { revision: number };
  /** Undefined if the member did not list its alarms. */
  noSpaceAlarms: number | undefined;
  isLeader: boolean;
  isLearner: boolean;
  release: string;
  /** A defragmentation failed, and the member has not been restarted since. */
  mustRestart: boolean;
}

/** The latest object sizes, by cluster. */
export type WeighedBefore = Map<string, { revision: number; found: Reading<Weighed> }>;

/**
 * Object sizes are cached by revision. A run that is waiting for approval rechecks every minute, and under NOSPACE the
 * revision changes only when objects are deleted.
 */
export async function measureEtcdSpace(
  { cluster, lane, signal }: Reach,
  before: WeighedBefore = new Map(),
): Promise<SpaceMeasured> {
  const members = await Promise.all(
    Object.keys(cluster.masters).map(async (node) => {
      const seen = readingOf(measureMember({ lane, signal }, node), `${node}: etcd's metrics`);
      return { node, space: await seen };
    }),
  );
  signal.throwIfAborted();
  const one = whomToWeigh(members.flatMap(({ space }) => (space.known ? [space.value] : [])));
  const revision = one?.answer?.revision ?? 0;
  const last = before.get(cluster.name);
  const found = last?.revision === revision ? last.found : await weighObjects({ lane, signal }, one);
  signal.throwIfAborted();
  if (found.known) before.set(cluster.name, { revision, found });
  return {
    members: members.map(({ node, space }) => ({ node, space: onlySpace(space) })),
    kinds: mapReading(found, ({ kinds }) => kinds),
    ...(found.known && found.value.unweighed > 0 ? { unweighed: found.value.unweighed } : {}),
  };
}

function onlySpace(seen: Reading<MemberMeasured>): Reading<MemberSpace> {
  if (!seen.known) return seen;
  const { fileBytes, inUseBytes, quotaBytes, freeBytes, snapshotFreeBytes, isDefragmenting } = seen.value;
  return {
    ...seen,
    value: {
      fileBytes,
      inUseBytes,
      quotaBytes,
      freeBytes,
      ...(snapshotFreeBytes !== undefined && { snapshotFreeBytes }),
      isDefragmenting,
    },
  };
}

/** Transport errors propagate. Throws `OutcomeUnknown` if the member's metrics are incomplete. */
export async function measureMember(
  { lane, signal }: Pick<Reach, 'lane' | 'signal'>,
  node: string,
): Promise<MemberMeasured> {
  const call = { node, script: 'measure-etcd.sh' as const, runId: READ_ONLY, args: [node] };
  const said = await lane.run({ ...call, timeoutMs: MEASURE_MS, signal });
  try {
    return { node, ...parseMember(said) };
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: measure-etcd: ${messageOf(error)}`);
  }
}

function parseMember(said: Values): Omit<MemberMeasured, 'node'> {
  const { read, alarms } = said;
  return {
    fileBytes: numberIn(said, 'file'),
    inUseBytes: numberIn(said, 'used'),
    quotaBytes: numberIn(said, 'quota'),
    freeBytes: numberIn(said, 'free'),
    ...('snapshotFree' in said && { snapshotFreeBytes: numberIn(said, 'snapshotFree') }),
    isDefragmenting: said['defragmenting'] !== '0',
    ...(read === undefined ? {} : { answer: answerIn(read) }),
    noSpaceAlarms:
      alarms === undefined ? undefined : parseAlarms(alarms).filter(({ type }) => type === 'NOSPACE').length,
    isLeader: said['leader'] === '1',
    isLearner: said['learner'] !== '0',
    release: said['release'] ?? '',
    mustRestart: said['failed'] !== 'no',
  };
}

function answerIn(text: string): Self & { revision: number } {
  const [, revision = ''] = /"revision":\s*"?(\d{1,16})"?/.exec(text) ?? [];
  if (revision === '') throw new Error('the response has no revision');
  return { ...parseRead(text), revision: Number(revision) };
}

function numberIn(said: Values, key: string): number {
  const text = said[key] ?? '';
  if (!/^\d{1,16}$/.test(text)) throw new Error(`${key}: expected a number, got '${text.slice(0, 40)}'`);
  return Number(text);
}

/** Size by resource type, largest first, and the number of objects not measured in time. */
export interface Weighed {
  kinds: KindSize[];
  unweighed: number;
}

/** Queries one member, preferably a follower, because reading every object is expensive. All have the same objects. */
async function weighObjects(
  reach: Pick<Reach, 'lane' | 'signal'>,
  one: MemberMeasured | undefined,
): Promise<Reading<Weighed>> {
  const script = 'measure-etcd.sh objects';
  if (!one) return unknown('no member responds to a linearizable read', script);
  return await readingOf(weigh(reach, one.node, inLook), `${one.node}: ${script}`);
}

export function whomToWeigh(members: MemberMeasured[]): MemberMeasured | undefined {
  const answering = members.filter(({ answer }) => answer !== undefined);
  return answering.find(({ isLeader }) => !isLeader) ?? answering[0];
}

export async function weigh(
  { lane, signal }: Pick<Reach, 'lane' | 'signal'>,
  node: string,
  { seconds, timeoutMs } = inAct,
): Promise<Weighed> {
  const args = [node, 'objects', String(seconds)];
  const call = { node, script: 'measure-etcd.sh' as const, runId: READ_ONLY, args };
  const said = await lane.run({ ...call, timeoutMs, signal });
  const kinds = linesOf(said['kinds'] ?? '').flatMap((line): KindSize[] => {
    const [, bytes, count, kind] = /^(\d{1,16}) (\d{1,16}) ([\w./?-]{1,253})$/.exec(line) ?? [];
    return kind === undefined ? [] : [{ kind, count: Number(count), bytes: Number(bytes) }];
  });
  return { kinds, unweighed: numberIn(said, 'unweighed') };
}
