import { defaultDataDirectory } from '../../domain/cluster/etcd/names.ts';
import { type Reading, unknown, valueOf } from '../../domain/cluster/reading.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import type { KindSize, MemberSpace, SpaceMeasured } from '../../domain/runbooks/etcd-space/observation.ts';
import { mapReading, readingOf } from '../cluster/control-plane/readings.ts';
import type { Self } from '../cluster/etcd/parse/etcdctl.ts';
import { parseImage } from '../cluster/etcd/parse/host.ts';
import { parseView, revisionIn } from '../cluster/etcd/parse/member-view.ts';
import { type NodeAccess, runScript } from '../cluster/etcd/run-script.ts';
import { failure, messageOf } from '../common/failure.ts';
import { verbatim } from '../common/redact.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { linesOf, type Values } from '../connections/node/script-values.ts';

/** Longer than the sum of the script's timeouts. */
const MEASURE_MS = 30_000;
/** The time spent measuring objects, and the timeout for a slow page. Objects not reached in time are counted. */
const actionLimits = { seconds: 90, timeoutMs: 150_000 };
/** An observation must complete within one minute. */
const observationLimits = { seconds: 15, timeoutMs: 25_000 };

/** The state that a member reports on its own master. */
export interface MemberMeasurement extends MemberSpace {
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
export type ObjectSizeCache = Map<string, { revision: number; found: Reading<ObjectSizes> }>;

/**
 * Object sizes are cached by revision. A run that is waiting for approval rechecks every minute, and under NOSPACE the
 * revision changes only when objects are deleted.
 */
export async function measureEtcdSpace(
  access: ClusterAccess,
  before: ObjectSizeCache = new Map(),
): Promise<SpaceMeasured> {
  const { cluster, signal } = access;
  const members = await Promise.all(
    Object.keys(cluster.masters).map(async (node) => ({
      node,
      space: await readingOf(measureMember(access, node), `${node}: etcd's metrics`),
    })),
  );
  signal.throwIfAborted();
  const one = pickMemberToMeasure(members.flatMap(({ space }) => (space.known ? [space.value] : [])));
  const revision = one?.answer?.revision ?? 0;
  const last = before.get(cluster.name);
  const found = last?.revision === revision ? last.found : await readObjectSizes(access, one);
  signal.throwIfAborted();
  if (found.known) before.set(cluster.name, { revision, found });
  return {
    members: members.map(({ node, space }) => ({ node, space: mapReading(space, onlySpace) })),
    kinds: mapReading(found, ({ kinds }) => kinds),
    ...(found.known && found.value.unweighed > 0 ? { unweighed: found.value.unweighed } : {}),
  };
}

function onlySpace(member: MemberMeasurement): MemberSpace {
  const { fileBytes, inUseBytes, quotaBytes, freeBytes, snapshotFreeBytes, isDefragmenting, directory } =
    member;
  const space = { fileBytes, inUseBytes, quotaBytes, freeBytes, isDefragmenting };
  return {
    ...space,
    ...ifDefined({ snapshotFreeBytes }),
    ...(directory && { directory }),
    ...(member.image && { image: member.image }),
  };
}

export function maxInUseBytes(members: MemberMeasurement[]): number {
  return Math.max(...members.map(({ inUseBytes }) => inUseBytes));
}

/** Transport errors propagate. Throws `OutcomeUnknown` if the member's metrics are incomplete. */
export async function measureMember(
  access: NodeAccess,
  node: string,
  ...mode: ['usage'] | []
): Promise<MemberMeasurement> {
  const values = await runScript(access, node, ['measure-etcd.sh', ...mode], MEASURE_MS);
  try {
    return { node, ...parseMember(values) };
  } catch (error) {
    throw failure('OutcomeUnknown', `${node}: measure-etcd: ${messageOf(error)}`);
  }
}

function parseMember(values: Values): Omit<MemberMeasurement, 'node'> {
  const { directory = defaultDataDirectory } = values;
  const { self, read, alarms } = parseView(values, 'the local member');
  const revision = valueOf(read)?.healthy && revisionIn(values);
  return {
    fileBytes: numberIn(values, 'file'),
    inUseBytes: numberIn(values, 'used'),
    quotaBytes: numberIn(values, 'quota'),
    ...(directory !== defaultDataDirectory && { directory: verbatim(directory) }),
    freeBytes: numberIn(values, 'free'),
    ...('snapshotFree' in values && { snapshotFreeBytes: numberIn(values, 'snapshotFree') }),
    isDefragmenting: values['defragmenting'] !== '0',
    ...parseImage(values),
    ...(self.known && revision && { answer: { ...self.value, revision } }),
    noSpaceAlarms: valueOf(alarms)?.filter(({ type }) => type === 'NOSPACE').length,
    isLeader: values['leader'] === '1',
    isLearner: values['learner'] !== '0',
    release: values['release'] ?? '',
    mustRestart: values['failed'] !== 'no',
  };
}

function numberIn(values: Values, key: string): number {
  const text = values[key] ?? '';
  if (!/^\d{1,16}$/.test(text)) throw new Error(`${key}: expected a number, got '${text.slice(0, 40)}'`);
  return Number(text);
}

/** Size by resource type, largest first, and the number of objects not measured in time. */
export interface ObjectSizes {
  kinds: KindSize[];
  unweighed: number;
}

/** Queries one member, preferably a follower, because reading every object is expensive. All have the same objects. */
async function readObjectSizes(
  access: NodeAccess,
  one: MemberMeasurement | undefined,
): Promise<Reading<ObjectSizes>> {
  const script = 'measure-etcd.sh objects';
  if (!one) return unknown('no member responds to a linearizable read', script);
  return await readingOf(measureObjects(access, one.node, observationLimits), `${one.node}: ${script}`);
}

export function pickMemberToMeasure(members: MemberMeasurement[]): MemberMeasurement | undefined {
  const responsive = members.filter(({ answer }) => answer !== undefined);
  return responsive.find(({ isLeader }) => !isLeader) ?? responsive[0];
}

export async function measureObjects(
  access: NodeAccess,
  node: string,
  { seconds, timeoutMs } = actionLimits,
): Promise<ObjectSizes> {
  const values = await runScript(access, node, ['measure-etcd.sh', 'objects', seconds], timeoutMs);
  const kinds = linesOf(values['kinds'] ?? '').flatMap((line): KindSize[] => {
    const [, bytes, count, kind] = /^(\d{1,16}) (\d{1,16}) ([\w./?-]{1,253})$/.exec(line) ?? [];
    return kind === undefined ? [] : [{ kind, count: Number(count), bytes: Number(bytes) }];
  });
  return { kinds, unweighed: numberIn(values, 'unweighed') };
}
