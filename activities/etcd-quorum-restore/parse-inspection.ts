import { hostOf, includesHost } from '../../domain/cluster/etcd/addresses.ts';
import { defaultDataDirectory, urlHostVariable } from '../../domain/cluster/etcd/names.ts';
import { untestedEtcdVersion } from '../../domain/cluster/etcd/support.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import type {
  Contents,
  Database,
  Directory,
  EtcdNodeState,
  Inspection,
  Peer,
  SnapshotFile,
} from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { mapReading } from '../cluster/control-plane/readings.ts';
import { parseView, requireKnown, responsesIn } from '../cluster/etcd/parse/member-view.ts';
import { verbatim } from '../common/redact.ts';
import type { ClusterConnection } from '../connections/cluster.ts';
import { count, isoTime, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';

/** Parses the output of `survey-etcd.sh`. Throws on a missing or invalid value, so partial output is never used. */
export function parseNodeState(values: Values, masters: string[], nowMs: number): EtcdNodeState {
  const is = (key: string) => oneOf(requireValue(values, key), ['yes', 'no']) === 'yes';
  const numbered = (kind: string) =>
    Object.keys(values)
      .filter((key) => key.startsWith(`${kind}.`))
      .map((key) => requireValue(values, key));
  // The writes of an empty cluster say nothing about when the real one lost quorum.
  const isEmpty = values['empty'] === 'yes';
  const lastWriteAt = !isEmpty && isoTimestamp(Date.parse(values['lastWrite'] ?? '') / 1000);
  return {
    bootedAt: isoTime(nowMs - 1000 * count(requireValue(values, 'uptime'), 'uptime'), 'uptime'),
    kubeletRuns: is('kubelet'),
    unmounted: is('unmounted'),
    listening: is('listening'),
    hasApiServer: is('apiServer'),
    installed: is('installed'),
    manifest: oneOf(requireValue(values, 'manifest'), ['in-place', 'held', 'missing']),
    run: oneOf(requireValue(values, 'run'), ['open', 'started', 'aborted']),
    restoredAt: count(requireValue(values, 'restoredAt') || '0', 'restoredAt'),
    ...(isEmpty ? { leadsEmptyCluster: true } : parseMemberStatus(values)),
    ...parsePeers(requireValue(values, 'peers'), masters),
    ...parseManifest(values),
    directories: numbered('directory').map(parseDirectory),
    snapshots: numbered('snapshot').map(parseFacts).map(snapshotOf),
    ...(lastWriteAt && { lastWriteAt }),
    ...parsePreflight(values),
  };
}

/** Settings that kubeadm lets a site change. */
function parseManifest({
  memberDirectory = '',
  peerUrl = '',
  forcesNewCluster,
}: Values): Partial<EtcdNodeState> {
  const isCustomDirectory = memberDirectory !== '' && memberDirectory !== `${defaultDataDirectory}/member`;
  const isValidPeerUrl = /^https?:\/\/[\w.:[\]-]+$/.test(peerUrl) && URL.canParse(peerUrl);
  return {
    ...(isCustomDirectory && { memberDirectory: verbatim(memberDirectory) }),
    ...(isValidPeerUrl && { peerUrl }),
    ...(forcesNewCluster === 'yes' && { forcesNewCluster: true }),
  };
}

/** Only the inspection before planning reports these values. */
function parsePreflight({
  arbiter,
  stalled,
  clientCertificate,
  encryptionKeys,
  images,
}: Values): Partial<EtcdNodeState> {
  return {
    ...(arbiter === 'yes' && { isArbiter: true }),
    ...(stalled && { stalled: oneOf(stalled, ['kubelet', 'runtime']) }),
    ...(clientCertificate === 'no' && { unauthenticated: true }),
    ...(encryptionKeys && { encryptionKeys: keyNames(linesOf(encryptionKeys)) }),
    ...(images && { images: verbatim(images, 12) }),
  };
}

function keyNames(lines: string[]): string[] {
  return lines.map((line) => verbatim(line)).toSorted();
}

function alarmsIn(lines: string[]): Pick<Contents, 'alarms'> {
  const alarms = (['NOSPACE', 'CORRUPT'] as const).filter((alarm) =>
    lines.some((line) => line.includes(alarm)),
  );
  return alarms.length > 0 ? { alarms } : {};
}

function oneOf<const Choice extends string>(text: string, choices: Choice[]): Choice {
  const choice = choices.find((one) => one === text);
  if (choice === undefined) throw new Error(`expected ${choices.join(' or ')}, got '${verbatim(text, 40)}'`);
  return choice;
}

function isoTimestamp(seconds: number): string | undefined {
  return seconds > 0 ? isoTime(Math.floor(seconds) * 1000, 'the last write') : undefined;
}

/** A member that is stopped, or was started without quorum, does not respond. Any other failure proves nothing. */
function parseMemberStatus(values: Values): Pick<EtcdNodeState, 'answer' | 'probeError'> {
  const response = responsesIn(values).status;
  if (response && 'error' in response)
    return response.cause === 'member' || response.cause === 'connection'
      ? {}
      : { probeError: response.error };
  const view = parseView(values, 'the status of the local member');
  const { leader, learner, revision, dbSizeBytes: bytes, errors } = requireKnown(view.status);
  // A learner keeps reporting its last leader indefinitely.
  const hasLeader = leader !== '0' && !learner;
  const { clusterId } = requireKnown(view.self);
  return { answer: { clusterId, hasLeader, revision, bytes, ...alarmsIn(errors) } };
}

type Facts = ReturnType<typeof parseFacts>;

/** The numbers that come from the database, and those from the WAL. */
const numbersByFile = [
  ['revision', 'applied'],
  ['term', 'index', 'commit', 'snapshotTerm', 'snapshotIndex'],
];
/** No cluster counts this far, so awk has read such a number from damaged bytes. */
const overflow = /^(?:\d{16,}|[-+]?(?:inf|nan))$/;

/** Parses `name value` lines. Truncated output is rejected, because it would make valid data look unreadable. */
function parseFacts(text: string) {
  const all = (name: string) =>
    linesOf(text)
      .filter((line) => line.startsWith(`${name} `))
      .map((line) => line.slice(name.length + 1));
  const first = (name: string) => verbatim(all(name)[0] ?? '');
  if (first('end') !== 'yes') throw new Error(`${first('path')} was not read completely`);
  // A damaged file counts as unreadable. An error would also hide the master's other data and its snapshots.
  const damaged = numbersByFile
    .filter((names) => names.some((name) => overflow.test(all(name)[0] ?? '')))
    .flat();
  const number = (name: string) => (damaged.includes(name) ? 0 : count(first(name) || '0', name));
  return { all, first, number };
}

function fileOf({ all, first, number }: Facts) {
  const release = first('release');
  const contents: Contents = {
    ...alarmsIn(all('alarm')),
    ...(first('keys') === 'checked' && { requiredKeys: keyNames(all('key')) }),
    ...((release === 'same' || release === 'other') && { release }),
  };
  const until = isoTimestamp(number('heartbeat'));
  return {
    path: first('path'),
    bytes: number('bytes'),
    ...(number('revision') > 0 && { contents }),
    ...(until && { until }),
  };
}

/**
 * Whether the data is that of a newly initialized, empty cluster. A damaged file may also lack the installation's
 * objects, so the file must have a readable revision.
 */
function isOfEmptyCluster({ first, number }: Facts): boolean {
  return first('empty') === 'yes' && number('revision') > 0;
}

export function parseDirectory(text: string): Directory {
  const facts = parseFacts(text);
  const { all, first, number } = facts;
  if (isOfEmptyCluster(facts)) return { path: first('path'), bytes: number('bytes'), empty: true };
  const log = logOf(facts);
  const untestedVersion = all('version').map(untestedEtcdVersion).find(Boolean);
  const isUnknown = first('wal') === 'unknown' || first('database') === 'unknown';
  const database = databaseOf(facts);
  return {
    ...fileOf(facts),
    ...(log && { log }),
    ...(database.revision > 0 && { database }),
    ...(untestedVersion && { untestedVersion: verbatim(untestedVersion, 20) }),
    ...(isUnknown && { unknownFormat: { clusterId: first('cluster') } }),
  };
}

function databaseOf(facts: Facts): Database {
  const { all, number } = facts;
  const until = isoTimestamp(number('databaseHeartbeat'));
  const [bytes, applied] = [number('databaseBytes'), number('applied')];
  const isStale = applied > 0 && applied < requiredIndex(facts);
  return {
    revision: number('revision'),
    members: membersIn(facts),
    removed: all('removed').map((id) => verbatim(id, 16)),
    ...(until && { until }),
    ...(bytes > 0 && { bytes }),
    ...(applied > 0 && { applied }),
    ...(isStale && { stale: true }),
  };
}

/**
 * The index that the database must have applied. etcd starts from its newest committed Raft snapshot, TERM-INDEX.snap,
 * and replaces an older database only if a leader has sent INDEX.snap.db.
 */
function requiredIndex({ all, number }: Facts): number {
  const indexesOf = (pattern: RegExp) =>
    all('raftSnapshot')
      .flatMap((name) => pattern.exec(name)?.[1] ?? [])
      .map((index) => Number.parseInt(index, 16));
  const committed = indexesOf(/^[\da-f]{16}-([\da-f]{16})\.snap$/).filter(
    (index) => index <= number('commit'),
  );
  const newest = Math.max(0, ...committed);
  return indexesOf(/^([\da-f]{16})\.snap\.db$/).includes(newest) ? 0 : newest;
}

/** Undefined unless the WAL was read to its end. A partial result would make new data look old. */
function logOf({ first, number }: Facts): Directory['log'] {
  if (first('cluster') === '' || ['damaged', 'unknown'].includes(first('wal'))) return undefined;
  const endsWithSnapshot = number('snapshotIndex') > number('index');
  const term = number(endsWithSnapshot ? 'snapshotTerm' : 'term');
  const index = Math.max(number('index'), number('snapshotIndex'));
  // The database cannot have applied more entries than a complete log has.
  if (index === 0 || index < number('applied')) return undefined;
  return { clusterId: first('cluster'), memberId: first('member'), term, index, commit: number('commit') };
}

function snapshotOf(facts: Facts): SnapshotFile {
  return {
    ...fileOf(facts),
    ...(isOfEmptyCluster(facts) && { empty: true, until: undefined }),
    revision: facts.number('revision'),
    trailer: facts.first('trailer'),
    whole: oneOf(facts.first('whole'), ['yes', 'no', 'unchecked']),
    hosts: membersIn(facts).map(({ host }) => host),
  };
}

/** Each line has a member ID and etcd's JSON, which may be malformed in a damaged database. */
function membersIn({ all }: Facts): { id: string; host: string }[] {
  return all('listed').flatMap((line) => {
    const [, id, url = ''] = /^([0-9a-f]{1,16}) .*"peerURLs":\["([^"]{1,300})"/.exec(line) ?? [];
    return id === undefined ? [] : [{ id, host: hostOf(url) }];
  });
}

type Peers = Pick<EtcdNodeState, 'peers' | 'otherPeers'>;

/** Lines of `name address`, for `node` to probe. A loopback address is a tunnel from the worker, not a master's own. */
export function peersInInventory(node: string, inventory: ClusterConnection['masters']): string {
  return Object.entries(inventory)
    .filter(([name, { address }]) => name !== node && !['127.0.0.1', '::1', 'localhost'].includes(address))
    .map(([name, { address }]) => `${urlHostVariable(name)} ${address}`)
    .join('\n');
}

/** Parses lines of `name host port`. Only an operator's manifest and the inventory name the master at a host. */
function parsePeers(text: string, masters: string[]): Peers {
  const probed = linesOf(text).flatMap((line) => {
    const [name = '', host = '', port = ''] = line.split(' ');
    return /^[\w.:[\]-]+$/.test(host) ? [{ name, peer: { host, port: portState(port) } }] : [];
  });
  const all = probed.map(({ peer }) => peer);
  const peers = masters.flatMap((node) => {
    const found = probed.find(({ name }) => name === urlHostVariable(node));
    return found ? [{ node, host: found.peer.host, port: portAt(found.peer.host, all) }] : [];
  });
  return withOthers(peers, all);
}

/** A host may be probed more than once. The strongest sign that it is running counts. */
function portAt(host: string, probed: Peer[]): Peer['port'] {
  const ports = new Set(probed.filter((peer) => includesHost([peer.host], host)).map(({ port }) => port));
  return (['open', 'refused'] as const).find((port) => ports.has(port)) ?? 'silent';
}

function portState(text: string): Peer['port'] {
  if (text === 'open' || text === 'refused' || text === 'silent') return text;
  throw new Error(`expected open or refused or silent, got '${verbatim(text, 40)}'`);
}

function withOthers(peers: Peers['peers'], probed: Peer[]): Peers {
  const hosts = peers.map(({ host }) => host);
  const otherPeers = probed.filter(({ host }) => !includesHost(hosts, host));
  return { peers, ...(otherPeers.length > 0 && { otherPeers }) };
}

/**
 * For manifests that do not list every master: each reachable master states its own peer URL, and the inventory's
 * address stands in for the others. If that is not their peer address, their members count as unlisted.
 */
export function matchPeers(
  masters: Inspection['masters'],
  inventory: ClusterConnection['masters'],
): Inspection['masters'] {
  const hosts = masters.map(({ name: node, seen }) => {
    const peerUrl = valueOf(seen)?.peerUrl;
    return { node, host: peerUrl ? new URL(peerUrl).hostname : (inventory[node]?.address ?? '') };
  });
  const matched = ({ otherPeers: probed = [], ...state }: EtcdNodeState): EtcdNodeState => {
    const all = [...state.peers, ...probed];
    return {
      ...state,
      ...withOthers(
        hosts.map(({ node, host }) => ({ node, host, port: portAt(host, all) })),
        probed,
      ),
    };
  };
  return masters.map(({ name, seen }) => ({ name, seen: mapReading(seen, matched) }));
}
