import { hostOf } from '../../../../domain/cluster/etcd/addresses.ts';
import { memberId } from '../../../../domain/cluster/etcd/member-id.ts';
import type { EtcdAlarm, EtcdMember, MemberStatus } from '../../../../domain/cluster/etcd/observation.ts';
import type { Health } from '../../../../domain/cluster/observation.ts';
import type { DataHash } from '../../../../domain/run/etcd/postconditions.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { listIn, type Lossless, parseLossless, textIn } from './lossless.ts';

/**
 * Parsers for etcd's JSON gateway and `etcdctl -w json`, which omit zero, false and empty fields. Each throws on a
 * missing or invalid field, so a partial response is never used.
 */

export interface Self {
  clusterId: string;
  memberId: string;
}

type Fields = { [key: string]: Lossless };

/** The status of one member. etcdctl wraps it in a list of endpoints. */
export function parseStatus(text: string): { self: Self; status: MemberStatus } {
  const response = parseLossless(text);
  const [only, ...more] = listIn(response) ?? [{ Status: response }];
  const status = fieldsOf(fieldsOf(only, 'endpoint status')['Status'], 'Status');
  if (more.length > 0) throw new Error('endpoint status: more than one endpoint responded');
  const number = (key: string) => count(status[key], key);
  return {
    self: selfIn(status),
    status: {
      version: redact(textIn(status['version']), 40),
      leader: status['leader'] === undefined ? '0' : idOf(status['leader'], 'leader'),
      raftTerm: number('raftTerm'),
      raftIndex: number('raftIndex'),
      raftAppliedIndex: number('raftAppliedIndex'),
      revision: count(fieldsOf(status['header'], 'header')['revision'], 'revision'),
      dbSizeBytes: number('dbSize'),
      dbInUseBytes: number('dbSizeInUse'),
      ...(status['dbSizeQuota'] === undefined ? {} : { dbQuotaBytes: number('dbSizeQuota') }),
      learner: status['isLearner'] === true,
      errors: (listIn(status['errors']) ?? []).map((one) => redact(textIn(one), 200)),
    },
  };
}

export function parseMembers(text: string): { self: Self; members: EtcdMember[] } {
  const response = fieldsOf(parseLossless(text), 'member list');
  const members = listOf(response['members'], 'members').map(memberIn);
  const ids = new Set(members.map(({ id }) => id));
  if (members.length === 0 || ids.size < members.length)
    throw new Error('members: the list is empty or has a duplicate member');
  return { self: selfIn(response), members };
}

function memberIn(raw: Lossless): EtcdMember {
  const member = fieldsOf(raw, 'member');
  const urls = (key: string) => (listIn(member[key]) ?? []).map((url) => verbatim(textIn(url), 300));
  return {
    id: idOf(member['ID'], 'ID'),
    name: verbatim(textIn(member['name']), 253),
    peerUrls: urls('peerURLs'),
    clientUrls: urls('clientURLs'),
    learner: member['isLearner'] === true,
  };
}

/** `get`: only the fact that the member responded matters. */
export function parseRead(text: string): Self {
  return selfIn(fieldsOf(parseLossless(text), 'get'));
}

/** Zero if the response has no revision, like a member list. */
export function parseRevision(text: string): number {
  return count(
    fieldsOf(fieldsOf(parseLossless(text), 'response')['header'], 'header')['revision'],
    'revision',
  );
}

/** etcdctl prints numbers; etcd's JSON gateway prints names. */
const alarmTypes: Record<string, EtcdAlarm['type']> = {
  '1': 'NOSPACE',
  '2': 'CORRUPT',
  NOSPACE: 'NOSPACE',
  CORRUPT: 'CORRUPT',
};

export function parseAlarms(text: string): EtcdAlarm[] {
  const response = fieldsOf(parseLossless(text), 'alarm list');
  selfIn(response);
  return listOf(response['alarms'] ?? [], 'alarms').map((raw) => {
    const alarm = fieldsOf(raw, 'alarm');
    return {
      memberId: idOf(alarm['memberID'], 'memberID'),
      type: alarmTypes[textIn(alarm['alarm'])] ?? 'OTHER',
    };
  });
}

/**
 * While any alarm is active, etcdctl reports a member as unhealthy even if the linearizable read succeeded. Alarms are
 * read separately, so such a member counts as healthy here.
 */
const activeAlarmPattern = /^Active Alarm\(s\): /;

/**
 * `endpoint health` for all client URLs; `observe-etcd.sh` adds those that refuse connections. A member is reachable if
 * it responds at any of its URLs.
 */
export function parseReachability(text: string, members: EtcdMember[]): ({ memberId: string } & Health)[] {
  const endpoints = listOf(parseLossless(text), 'endpoint health').map((raw) => {
    const { endpoint, health, took, error } = fieldsOf(raw, 'endpoint health');
    const url = textIn(endpoint);
    if (hostOf(url) === '' || typeof health !== 'boolean')
      throw new Error('endpoint health: an entry has no endpoint');
    if (!members.some(({ clientUrls }) => clientUrls.includes(url)))
      throw new Error('endpoint health: the membership changed during the check');
    const why = textIn(error);
    const detail = health ? `took ${redact(textIn(took), 30)}` : redact(why || 'no response', 200);
    return { url, healthy: health || activeAlarmPattern.test(why), detail };
  });
  return members.flatMap(({ id, clientUrls }) => {
    const own = endpoints.filter(({ url }) => clientUrls.includes(url));
    const best = own.find(({ healthy }) => healthy) ?? own[0];
    return best ? [{ memberId: id, healthy: best.healthy, detail: best.detail }] : [];
  });
}

/** `endpoint hashkv --rev` for one endpoint. etcd 3.5 omits the revision from the response. */
export function parseHash(text: string, revision: number): DataHash {
  const [only, ...more] = listOf(parseLossless(text), 'endpoint hashkv');
  const response = fieldsOf(fieldsOf(only, 'endpoint hashkv')['HashKV'], 'HashKV');
  if (more.length > 0) throw new Error('endpoint hashkv: more than one endpoint responded');
  const hash = textIn(response['hash']);
  if (!/^\d{1,20}$/.test(hash)) throw new Error('endpoint hashkv: no hash');
  const at = response['hash_revision'];
  if (at !== undefined && count(at, 'hash_revision') !== revision)
    throw new Error('endpoint hashkv: the hash is for a different revision');
  return {
    memberId: selfIn(response).memberId,
    revision,
    compactRevision: compacted(response['compact_revision']),
    hash,
  };
}

/** The responding member, from the response header. */
function selfIn(response: Fields): Self {
  const header = fieldsOf(response['header'], 'header');
  return {
    clusterId: idOf(header['cluster_id'], 'cluster_id'),
    memberId: idOf(header['member_id'], 'member_id'),
  };
}

function idOf(raw: Lossless | undefined, what: string): string {
  const id = memberId(textIn(raw), 'decimal');
  if (id === undefined) throw new Error(`${what}: expected an ID, got '${redact(textIn(raw), 40)}'`);
  return id;
}

/** -1 when nothing has been compacted yet. */
function compacted(raw: Lossless | undefined): number {
  return textIn(raw) === '-1' ? -1 : count(raw, 'compact_revision');
}

function count(raw: Lossless | undefined, what: string): number {
  if (raw === undefined) return 0;
  const text = textIn(raw);
  const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value)) throw new Error(`${what}: expected a number, got '${redact(text, 40)}'`);
  return value;
}

function fieldsOf(value: Lossless | undefined, what: string): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error(`${what}: missing`);
  return value;
}

function listOf(value: Lossless | undefined, what: string): Lossless[] {
  const list = listIn(value);
  if (!list) throw new Error(`${what}: expected a list`);
  return list;
}
