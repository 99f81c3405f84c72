import { succeeds } from '../../../lib/wait.ts';
import type { Container, Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import { crictl, on } from './node-health.ts';

/** Unlike `endpoint health`, this succeeds during an alarm. */
const READ = ['get', 'health'];

export interface EtcdMember {
  /** Hexadecimal, as for etcdctl. */
  id: string;
  /** Empty until its first start. */
  name: string;
  peerUrl: string;
}

export function peerUrlOf(address: string): string {
  return `https://${address}:2380`;
}

/** The member list, according to a master other than `node`. */
export async function membersWithout(lab: Lab, node: string): Promise<EtcdMember[]> {
  return parseMembers(await lab.etcdctl(survivorOf(lab, node), ['member', 'list']));
}

/** Parses "id, started, name, peer urls, client urls, learner". IDs in etcdctl's JSON output would lose precision. */
export function parseMembers(list: string): EtcdMember[] {
  return list
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [id = '', , name = '', peerUrl = ''] = line.split(', ');
      return { id, name, peerUrl };
    });
}

/** Removes the node's member, if it has one. Retries, because etcd rejects changes just after an election. */
export async function removeMember(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  const remove = async () => {
    for (const { id, name, peerUrl } of await membersWithout(lab, node)) {
      if (name === node || peerUrl === peerUrlOf(lab.address(node)))
        await lab.etcdctl(survivorOf(lab, node), ['member', 'remove', id]);
    }
    return true as const;
  };
  await waitUntil(`${node}: member removed`, remove, { withinMs: 60_000, signal });
}

/** Moves the leadership away from the node's member, if it has it. */
export async function makeFollower(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  const probe = async () => {
    // A linearizable read: the member has caught up with the current leader.
    await lab.etcdctl(node, READ);
    const status = await lab.etcdctl(node, ['endpoint', 'status', '-w', 'fields']);
    const [own, leader] = [/"MemberID" : (\d+)/, /"Leader" : (\d+)/].map((field) => field.exec(status)?.[1]);
    if (own !== leader) return true;
    const successor = (await membersWithout(lab, node)).find(({ name }) => name === survivorOf(lab, node));
    await lab.etcdctl(node, ['move-leader', successor?.id ?? '']);
    return 'the member was the leader';
  };
  await waitUntil(`${node}: etcd is a follower`, probe, { withinMs: 60_000, signal });
}

export function survivorOf(lab: Lab, node: string): string {
  const survivor = lab.masters.find((master) => master !== node);
  if (survivor === undefined) throw new Error(`There is no master except ${node}.`);
  return survivor;
}

/** Waits until the node's member serves a linearizable read. */
export async function untilEtcdHealthy(lab: Lab, node: string, signal?: AbortSignal): Promise<void> {
  const healthy = () => lab.etcdctl(node, ['endpoint', 'health']).then((): true => true);
  await waitUntil(`${node}: etcd healthy`, healthy, { withinMs: 5 * 60_000, everyMs: 1000, signal });
}

export async function untilAllEtcdHealthy(lab: Lab, signal?: AbortSignal): Promise<void> {
  for (const master of lab.masters) await untilEtcdHealthy(lab, master, signal);
}

export async function isEtcdHealthy(lab: Lab, node: string): Promise<boolean> {
  return succeeds(lab.etcdctl(node, READ));
}

/** The node's etcd container, if it is running. */
export async function etcdContainer(lab: Lab, node: string): Promise<Container | undefined> {
  return (await lab.containers(node)).find(({ name, pod }) => name === 'etcd' && pod.startsWith('etcd-'));
}

/** True if the newest etcd container was created after `sinceMs` and has exited. The next restart can take minutes. */
export async function hasExited(lab: Lab, master: string, sinceMs: number): Promise<boolean> {
  const list = JSON.parse(await crictl(lab, master, 'ps', '-a', '-o', 'json', '--name', '^etcd$')) as {
    containers: { createdAt: string; state: string }[];
  };
  const [newest] = list.containers.toSorted((a, b) => Number(b.createdAt) - Number(a.createdAt));
  return (
    newest !== undefined && newest.state === 'CONTAINER_EXITED' && Number(newest.createdAt) / 1e6 > sinceMs
  );
}

/** Reads the log, because a member that was started without quorum does not serve clients. */
export async function seeksLeader(lab: Lab, node: string): Promise<boolean> {
  const container = await etcdContainer(lab, node);
  if (!container) return false;
  const log = await on(lab, node, 'sh', '-c', 'crictl logs "$0" 2>&1', container.id);
  return log.includes('is starting a new election');
}

/** True if the node's member lists only itself. */
export async function isAlone(lab: Lab, node: string): Promise<boolean> {
  const members = await lab.etcdctl(node, ['member', 'list']).then(parseMembers, () => []);
  return members.length === 1;
}
