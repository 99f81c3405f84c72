import { canonicalHost } from '../../domain/cluster/etcd/addresses.ts';
import { type Reading, unknown } from '../../domain/cluster/reading.ts';
import type { QuorumActs } from '../../domain/etcd-quorum-restore/acts.ts';
import { membersAtEnd, type QuorumPins } from '../../domain/etcd-quorum-restore/plan/pins.ts';
import {
  type Comparison,
  proveServing,
  proveSettled,
  type Serving,
} from '../../domain/etcd-quorum-restore/proof.ts';
import { ownDirectory } from '../../domain/etcd-quorum-restore/survey.ts';
import type { Proved } from '../../domain/run/proof/claims.ts';
import { observeControlPlane } from '../cluster/observe-control-plane.ts';
import { readingOf } from '../cluster/readings.ts';
import { count, linesOf, need } from '../connections/node/script-values.ts';
import { awaitEtcd } from '../etcd/observe/await-etcd.ts';
import { readHash } from '../etcd/observe/read-hashes.ts';
import { failure } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { redact } from '../redact.ts';
import { untilHeld } from '../until-held.ts';
import { answering, type Hands, memberOn, runOn } from './hands.ts';

/** Matches the kubelet's lease renewal interval. */
const POLL_MS = 10_000;

interface Waiting {
  soakMs: number;
  timeoutMs: number;
}

export async function proveQuorumServes(
  hands: Hands,
  { soakMs, timeoutMs }: Waiting,
): Promise<{ proofs: string[] }> {
  const { pins, signal } = hands;
  const leases = new Map<string, number>();
  let collected: Reading<boolean> = unknown('not checked yet', 'probe-controller.sh');
  let isFirst = true;
  const lookOnce = async (): Promise<Proved> => {
    if (!collected.known || !collected.value)
      collected = await readingOf(isCollected(hands), collected.source);
    const apiServers: Serving['apiServers'] = [];
    // Sequential, because each comparison makes the same member read every object.
    for (const node of withApiServer(pins)) {
      // Later rounds show the unmet conditions of the previous one.
      if (isFirst) reportWaiting([`the API server on ${node} is being compared with etcd`]);
      const comparison = await readingOf(compare(hands, node), 'compare-api.sh');
      if (comparison.known && !leases.has(node)) leases.set(node, comparison.value.lease);
      apiServers.push({ node, comparison, leaseBefore: leases.get(node) });
    }
    isFirst = false;
    const members = await readingOf(hashMembers(hands), 'hash-etcd.sh');
    return proveServing({ apiServers, collected, members }, pins.restore?.raisedTo, pins.unauthenticated);
  };
  const waiting = { soakMs, timeoutMs, pollMs: POLL_MS, signal };
  const { proofs } = await untilHeld(lookOnce, (missing) => failure('NotYetHealthy', missing), waiting);
  return { proofs };
}

function withApiServer(pins: QuorumPins): string[] {
  return answering(pins).filter((node) => !pins.arbiters?.includes(node));
}

async function isCollected(hands: Hands): Promise<boolean> {
  const [node = hands.pins.first] = withApiServer(hands.pins);
  return (await runOn(hands, node, ['probe-controller.sh'], 2))['collected'] === 'yes';
}

async function compare(hands: Hands, node: string): Promise<Comparison> {
  const { hosts, first } = hands.pins;
  const said = await runOn(hands, node, ['compare-api.sh', hosts[first] ?? ''], 6);
  const number = (key: string) => count(need(said, key), key);
  return {
    compared: number('compared'),
    differing: number('differing'),
    examples: linesOf(need(said, 'examples')).map((line) => redact(line, 120)),
    listedAt: number('listedAt'),
    revision: number('revision'),
    lease: said['lease'] ? number('lease') : 0,
  };
}

async function hashMembers(hands: Hands) {
  const members = await Promise.all(
    membersAtEnd(hands.pins).map(async (node) => {
      const { answer } = await memberOn(hands, node);
      if (!answer?.hasLeader) throw new Error(`etcd on ${node} has no leader`);
      return { node, clusterId: answer.clusterId, revision: answer.revision };
    }),
  );
  const revision = Math.min(...members.map((member) => member.revision));
  return await Promise.all(
    members.map(async (member) =>
      Object.assign(member, await readHash(hands.lane, member.node, revision, hands.signal)),
    ),
  );
}

/** Applies EtcdRecovery's success criteria, with the master that was started first as the target. */
export async function proveEtcdWhole(
  hands: Hands,
  { soakMs, timeoutMs }: Waiting,
): Promise<{ proofs: string[] }> {
  const { cluster, lane, signal } = hands;
  const { first, hosts } = hands.pins;
  const clusterId = ownDirectory(await memberOn(hands, first))?.log?.clusterId;
  if (clusterId === undefined) throw failure('OutcomeUnknown', `the etcd WAL on ${first} cannot be read`);
  const pins = {
    clusterId,
    target: { node: first, addresses: [canonicalHost(hosts[first] ?? '')] },
    survivors: [],
    strategy: 'replace' as const,
    certificates: { cure: 'none' as const },
    // The overrides were unreadable before approval. Reverting a temporary override restores the previous value.
    overrides: 'other keys' as const,
  };
  return await awaitEtcd(
    cluster,
    lane,
    { cluster: cluster.name, pins, goal: 'recovered', soakMs, timeoutMs },
    signal,
  );
}

export async function provePlatformRestored(
  { cluster, lane, signal }: Hands,
  { soakMs, timeoutMs }: Waiting,
): ReturnType<QuorumActs['provePlatformRestored']> {
  const { proofs, notReady } = await untilHeld(
    async () => proveSettled(await observeControlPlane(cluster, lane, signal)),
    (missing) => failure('NotYetHealthy', missing),
    { soakMs, timeoutMs, pollMs: POLL_MS, signal },
  );
  return { proofs, notReady };
}
