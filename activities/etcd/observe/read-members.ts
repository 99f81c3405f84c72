import { hostsOf } from '../../../domain/cluster/etcd/addresses.ts';
import { memberId } from '../../../domain/cluster/etcd/member-id.ts';
import type { EtcdMember } from '../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import type { MembersSeen } from '../../../domain/runbooks/etcd-recovery/before-change.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import type { NodeTransport } from '../../connections/node/transport.ts';
import { failure, failureTypeOf, messageOf } from '../../failure.ts';
import { withoutLogLines } from '../parse/lossless.ts';

const READ_MS = 30_000;

interface MembersRead extends MembersSeen {
  /** The member's current revision, if requested. */
  revision?: number;
}

/** Queries every surviving member on its own master. An unresponsive member's view is unknown. */
export async function readAllMembers(
  transport: NodeTransport,
  { survivors, runId }: { survivors: Pick<EtcdParameters['executor'], 'node'>[]; runId: string },
  signal: AbortSignal,
  also: 'revision'[] = [],
): Promise<MembersRead[]> {
  return await Promise.all(
    survivors.map(({ node }) => readMembers(transport, [node, ...also], { runId, signal })),
  );
}

async function readMembers(
  transport: NodeTransport,
  args: [node: string, ...also: 'revision'[]],
  { runId, signal }: { runId: string; signal: AbortSignal },
): Promise<MembersRead> {
  const [node] = args;
  const source = `etcdctl member list on ${node}`;
  try {
    const script = 'read-members.sh';
    const values = await transport.run({ node, script, runId, args, timeoutMs: READ_MS, signal });
    const { self, members } = parseMembers(values['members'] ?? '');
    const revision = Number(values['revision'] ?? '');
    return {
      name: node,
      view: { self: known(self, source), members: known(members, source) },
      ...(values['revision'] && Number.isSafeInteger(revision) ? { revision } : {}),
    };
  } catch (error) {
    signal.throwIfAborted();
    const why = unknown(messageOf(error), source, failureTypeOf(error));
    return { name: node, view: { self: why, members: why } };
  }
}

/**
 * Parses `etcdctl -w fields member list`: one `"Key" : value` per line, with decimal IDs. Throws on anything else,
 * because members missing from a truncated list would appear to be removed.
 */
function parseMembers(text: string): {
  self: { clusterId: string; memberId: string };
  members: EtcdMember[];
} {
  const head: Record<string, string> = {};
  const members: EtcdMember[] = [];
  for (const line of withoutLogLines(text)
    .split('\n')
    .filter((one) => one.trim() !== '')) {
    const [, key = '', value = ''] = /^"(\w+)" : (.+)$/.exec(line.trim()) ?? [];
    if (key === '') throw new Error(`unexpected output from etcdctl member list: '${line.slice(0, 200)}'`);
    if (key === 'ID') members.push(newMember(value));
    else if (members.length === 0) head[key] = value;
    else addTo(members.at(-1), key, value);
  }
  const { ClusterID = '', MemberID = '' } = head;
  return { self: { clusterId: idOf(ClusterID), memberId: idOf(MemberID) }, members };
}

function newMember(id: string): EtcdMember {
  return { id: idOf(id), name: '', peerUrls: [], clientUrls: [], learner: false };
}

function addTo(member: EtcdMember | undefined, key: string, value: string): void {
  if (!member) return;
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
