import { canonicalHost } from '../../domain/cluster/etcd/addresses.ts';
import { type Reading, unknown } from '../../domain/cluster/reading.ts';
import { onPlatform, platformOf } from '../../domain/platform/index.ts';
import type { VerificationResult } from '../../domain/run/postconditions/postcondition.ts';
import { ownDirectory } from '../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import {
  membersAtEnd,
  type QuorumParameters,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import {
  type Comparison,
  type Serving,
  verifyOperatorsSettled,
  verifyServingState,
} from '../../domain/runbooks/etcd-quorum-restore/postconditions.ts';
import { observeControlPlane } from '../cluster/control-plane/observe-control-plane.ts';
import { readingOf } from '../cluster/control-plane/readings.ts';
import { awaitEtcd } from '../cluster/etcd/observe/await-etcd.ts';
import { readHash } from '../cluster/etcd/observe/read-members.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import { type SoakTimes, waitUntilStable } from '../common/wait-until-stable.ts';
import { count, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';
import { inspectMember, reachableMasters, type RestoreContext, runOn } from './context.ts';

/** Matches the kubelet's lease renewal interval. */
const POLL_MS = 10_000;

const notYetHealthy = (missing: string) => failure('NotYetHealthy', missing);

/** Throws `NotYetHealthy` unless every `verifyServingState` postcondition holds for `soakMs`. */
export async function verifyQuorumServes(
  context: RestoreContext,
  { soakMs, timeoutMs }: SoakTimes,
): Promise<{ proofs: string[] }> {
  const { pins: params, signal } = context;
  const leases = new Map<string, number>();
  let collected: Reading<boolean> = unknown('not checked yet', 'probe-controller.sh');
  let isFirst = true;
  const checkOnce = async (): Promise<VerificationResult> => {
    if (!collected.known || !collected.value)
      collected = await readingOf(garbageCollectorWorks(context), collected.source);
    const apiServers: Serving['apiServers'] = [];
    // Sequential, because each comparison makes a member read every object.
    for (const node of withApiServer(params)) {
      // Later rounds show the unmet conditions of the previous one.
      if (isFirst) reportWaiting([`for the comparison of the API server on ${node} with etcd`]);
      const comparison = await readingOf(compare(context, node), 'compare-api.sh');
      if (comparison.known && !leases.has(node)) leases.set(node, comparison.value.lease);
      apiServers.push({ node, comparison, leaseBefore: leases.get(node) });
    }
    isFirst = false;
    const members = await readingOf(hashMembers(context), 'hash-etcd.sh');
    return verifyServingState(
      { apiServers, collected, members },
      params.restore?.raisedTo,
      params.unauthenticated,
    );
  };
  const { proofs } = await waitUntilStable(checkOnce, notYetHealthy, {
    soakMs,
    timeoutMs,
    pollMs: POLL_MS,
    signal,
    goal: 'for the API to match etcd',
    restored: 'the API serves the data of etcd',
  });
  return { proofs };
}

function withApiServer(params: QuorumParameters): string[] {
  const serving = platformOf(params).members.apiServerUsesLocalMember
    ? membersAtEnd(params)
    : reachableMasters(params);
  return serving.filter((node) => !params.arbiters?.includes(node));
}

async function garbageCollectorWorks(context: RestoreContext): Promise<boolean> {
  const [node = context.pins.first] = withApiServer(context.pins);
  return (await runOn(context, node, ['probe-controller.sh'], 2))['collected'] === 'yes';
}

/** Prefers the local member: since OpenShift 4.23, etcd serves HTTP on a port that is closed between masters. */
async function runComparison(context: RestoreContext, node: string): Promise<Values> {
  const { pins: params } = context;
  if (membersAtEnd(params).includes(node)) return runOn(context, node, ['compare-api.sh', 'localhost'], 6);
  const { hosts, first } = params;
  const values = await runOn(context, first, ['compare-api.sh', 'localhost', node, hosts[node] ?? ''], 6);
  // Released scripts always compare their own master's API server.
  return values['apiNode'] === node
    ? values
    : runOn(context, node, ['compare-api.sh', hosts[first] ?? ''], 6);
}

async function compare(context: RestoreContext, node: string): Promise<Comparison> {
  const values = await runComparison(context, node);
  const number = (key: string) => count(requireValue(values, key), key);
  return {
    compared: number('compared'),
    differing: number('differing'),
    examples: linesOf(requireValue(values, 'examples')).map((line) => redact(line, 120)),
    listedAt: number('listedAt'),
    revision: number('revision'),
    lease: values['lease'] ? number('lease') : 0,
  };
}

async function hashMembers(context: RestoreContext) {
  const members = await Promise.all(
    membersAtEnd(context.pins).map(async (node) => {
      const { answer } = await inspectMember(context, node);
      if (!answer?.hasLeader) throw new Error(`etcd on ${node} has no leader`);
      return { node, clusterId: answer.clusterId, revision: answer.revision };
    }),
  );
  const revision = Math.min(...members.map((member) => member.revision));
  return await Promise.all(
    members.map(async (member) => Object.assign(member, await readHash(context, member.node, revision))),
  );
}

/** Applies EtcdRecovery's success criteria, with the master that was started first as the target. */
export async function verifyEtcdRecovered(
  context: RestoreContext,
  { soakMs, timeoutMs }: SoakTimes,
): Promise<{ proofs: string[] }> {
  const { first, hosts } = context.pins;
  const member = await inspectMember(context, first);
  // The operator may be restarting the member.
  const clusterId = member.answer?.clusterId ?? ownDirectory(member)?.log?.clusterId;
  if (clusterId === undefined)
    throw failure('OutcomeUnknown', `the cluster ID of etcd on ${first} cannot be read`);
  const cluster = context.cluster.name;
  const params = {
    ...onPlatform(context.pins),
    clusterId,
    target: { node: first, addresses: [canonicalHost(hosts[first] ?? '')] },
    survivors: [],
    strategy: 'replace' as const,
    certificates: { cure: 'none' as const },
    // The overrides were unreadable before approval. Reverting a temporary override restores the previous value.
    overrides: 'other keys' as const,
  };
  return await awaitEtcd(context, { cluster, pins: params, goal: 'recovered', soakMs, timeoutMs });
}

/** Throws `NotYetHealthy` unless the operators settle. `notReady`: worker nodes, left to other runbooks. */
export async function verifyPlatformRestored(
  { cluster, transport, signal }: RestoreContext,
  { soakMs, timeoutMs }: SoakTimes,
): Promise<{ proofs: string[]; notReady: string[] }> {
  const { proofs, notReady } = await waitUntilStable(
    async () =>
      verifyOperatorsSettled(
        await observeControlPlane(cluster, transport, signal, { withHosts: true, withFunctions: true }),
      ),
    notYetHealthy,
    { soakMs, timeoutMs, pollMs: POLL_MS, signal, goal: 'for the control plane to settle' },
  );
  return { proofs, notReady };
}
