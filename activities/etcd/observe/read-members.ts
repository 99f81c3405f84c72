import { hostsOf } from '../../../domain/cluster/etcd/addresses.ts';
import { memberId } from '../../../domain/cluster/etcd/member-id.ts';
import type { EtcdMember } from '../../../domain/cluster/etcd/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import type { MembersSeen } from '../../../domain/runbooks/etcd-recovery/before-change.ts';
import { unreadable } from '../../cluster/readings.ts';
import { failure } from '../../failure.ts';
import type { Self } from '../parse/etcdctl.ts';
import { withoutLogLines } from '../parse/lossless.ts';
import { type NodeAccess, runScript } from '../run-script.ts';

const READ_MS = 30_000;

interface MembersRead extends MembersSeen {
  /** The member's current revision, if requested. */
  revision?: number;
}

/** Queries every surviving member on its own master. An unresponsive member's view is unknown. */
export async function readAllMembers(
  access: NodeAccess,
  { survivors, runId }: { survivors: { node: string }[]; runId: string },
  also: 'revision'[] = [],
): Promise<MembersRead[]> {
  return await Promise.all(survivors.map(({ node }) => readMembers(access, node, runId, also)));
}

async function readMembers(
  access: NodeAccess,
  node: string,
  runId: string,
  also: string[],
): Promise<MembersRead> {
  const source = `etcdctl member list on ${node}`;
  try {
    const values = await runScript(access, node, ['read-members.sh', ...also], READ_MS, runId);
    const { self, members } = parseMembers(values['members'] ?? '');
    const revision = Number(values['revision'] ?? '');
    return {
      name: node,
      view: { self: known(self, source), members: known(members, source) },
      ...(values['revision'] && Number.isSafeInteger(revision) ? { revision } : {}),
    };
  } catch (error) {
    access.signal.throwIfAborted();
    const why = unreadable(error, source);
    return { name: node, view: { self: why, members: why } };
  }
}

/**
 * Parses `etcdctl -w fields member list`: one `"Key" : value` per line, with decimal IDs. Throws on anything else,
 * because members missing from a truncated list would appear to be removed.
 */
function parseMembers(text: string): { self: Self; members: EtcdMember[] } {
  const head: Record<string, string> = {};
  const members: EtcdMember[] = [];
  for (const line of withoutLogLines(text).split('\n')) {
    if (line.trim() === '') continue;
    const [, key = '', value = ''] = /^"(\w+)" : (.+)$/.exec(line.trim()) ?? [];
    if (key === '') throw new Error(`unexpected output from etcdctl member list: '${line.slice(0, 200)}'`);
    const member = members.at(-1);
    if (key === 'ID')
      members.push({ id: idOf(value), name: '', peerUrls: [], clientUrls: [], learner: false });
    else if (member) addTo(member, key, value);
    else head[key] = value;
  }
  const { ClusterID = '', MemberID = '' } = head;
  return { self: { clusterId: idOf(ClusterID), memberId: idOf(MemberID) }, members };
}

function addTo(member: EtcdMember, key: string, value: string): void {
  if (key === 'Name') member.name = textOf(value);
  else if (key === 'PeerURL') member.peerUrls.push(urlOf(value));
  else if (key === 'ClientURL') member.clientUrls.push(urlOf(value));
  else if (key === 'IsLearner') member.learner = value !== 'false';
  else throw new Error(`unknown field in etcdctl member list: ${key}`);
}

function idOf(decimal: string): string {
  const id = memberId(decimal, 'decimal');
  if (id === undefined) throw new Error(`'${decimal}' is not a valid etcd ID`);
  return id;
}

/** Go's quoting is almost JSON. A name that does not parse is kept as is, since members are never looked up by name. */
function textOf(quoted: string): string {
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted;
  }
}

function urlOf(quoted: string): string {
  const url = textOf(quoted);
  if (hostsOf([url]).length === 0) throw new Error(`'${url}' is not a valid member URL`);
  return url;
}

/** The highest revision among the surviving members. Throws `MembershipUnclear` if one did not report its revision. */
export function highestRevision(read: MembersRead[]): number {
  const revisions = read.map(({ name, revision, view }) => {
    if (revision !== undefined) return revision;
    const why = view.self.known ? 'the member did not report it' : view.self.why;
    throw failure('MembershipUnclear', `the revision of ${name} is unknown: ${why}`);
  });
  return Math.max(...revisions);
}
