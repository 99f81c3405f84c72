import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import { chooseServingCsr } from '../../domain/runbooks/node-certificates/choice.ts';
import type { UnrecoveredNode } from '../../domain/runbooks/node-certificates/observation.ts';
import { forEachConcurrently } from '../../lib/for-each-concurrently.ts';
import type { ClusterRegistry } from '../common/cluster-registry.ts';
import { failure, failureTypeOf, messageOf } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { isNotFound } from '../connections/api/kubernetes-errors.ts';
import { ensureClientCertificate } from './client-certificate.ts';
import { createCsrPoller } from './csrs.ts';
import { accessNodes } from './nodes.ts';
import { type KubeletCertificateStatus, queryKubelet, retryWithBackoff } from './query-node.ts';
import { approve, checkQuorum, isFromCurrentKubelet, matchingCsrs, type Round } from './round.ts';

/** A kubelet that had to wait for its client certificate requests the serving certificate up to 36 s later. */
const WAIT_MS = 90_000;
const PICKUP_SECONDS = 15;

/**
 * Handles masters one at a time, then other nodes `atOnce` at a time. A problem on one node does not block the others;
 * only an unreachable API or an authorization error fails the whole activity.
 */
export async function approveNodes(
  registry: ClusterRegistry,
  clusterAccess: ClusterAccess,
  input: Omit<RunRef, 'node'> & { nodes: string[]; atOnce: number; attempt: number },
  by: string,
): Promise<ActivityResult & { left: UnrecoveredNode[] }> {
  const { nodes, atOnce, runId, attempt, scripts } = input;
  const left: UnrecoveredNode[] = [];
  const changed = new Set<string>();
  await withApi(clusterAccess, async (api) => {
    const { signal } = clusterAccess;
    const { access, listed, unreachable } = await retryWithBackoff(signal, () =>
      accessNodes(registry, clusterAccess, api, nodes, scripts),
    );
    const requests = createCsrPoller(new Set(nodes.map(nodeCommonName)), { api, signal });
    const round: Round = { access, api, requests, listed, runId, attempt, by };
    const recoverNode = async (node: string) => {
      try {
        const because = unreachable.get(node);
        if (because) throw because;
        if (await approveNode(round, node)) changed.add(node);
      } catch (error) {
        signal.throwIfAborted();
        if (!isNodeSpecific(error)) throw error;
        left.push({ node, because: messageOf(error) });
      }
    };
    const isMaster = (node: string) => listed.some((one) => one.name === node && one.isMaster);
    const others = nodes.filter((node) => !isMaster(node));
    await forEachConcurrently(nodes.filter(isMaster), 1, recoverNode);
    await forEachConcurrently(others, atOnce, recoverNode);
  });
  return { changed: changed.size > 0, sentence: summarize(nodes, changed, left), left };
}

async function approveNode(round: Round, node: string): Promise<boolean> {
  await checkQuorum(round, node);
  const { status, changed } = await ensureClientCertificate(round, node);
  return (await ensureServingCertificate(round, node, status)) || changed;
}

function isNodeSpecific(error: unknown): boolean {
  const type = failureTypeOf(error);
  return isNotFound(error) || (type !== undefined && type !== 'ApiUnreachable' && type !== 'ApiForbidden');
}

function summarize(nodes: string[], changed: ReadonlySet<string>, left: UnrecoveredNode[]): string {
  const missed = new Set(left.map(({ node }) => node));
  const unchanged = nodes.filter((node) => !missed.has(node) && !changed.has(node));
  const parts = [
    changed.size > 0 ? `approved CSRs for ${formatNodes([...changed])}` : 'approved no CSRs',
    ...(unchanged.length > 0 ? [`no certificates were missing on ${formatNodes(unchanged)}`] : []),
    ...(missed.size > 0 ? [`manual action required: ${formatNodes([...missed])}`] : []),
  ];
  return parts.join('; ');
}

function formatNodes(nodes: string[]): string {
  const shown = nodes.slice(0, 5).join(', ');
  return nodes.length > 5 ? `${shown} and ${nodes.length - 5} more` : shown;
}

/** Gets the node a serving certificate, unless it has one and requests no other. False if nothing was approved. */
async function ensureServingCertificate(
  round: Round,
  node: string,
  first: KubeletCertificateStatus,
): Promise<boolean> {
  const deadline = Date.now() + WAIT_MS;
  let status = first;
  let changed = false;
  for (;;) {
    const matching = await matchingCsrs(round, node, 'serving');
    const found = chooseServingCsr(matching.filter((request) => isFromCurrentKubelet(request, status)));
    if (found.choice === 'one' && !(status.serves && found.request.state === 'Approved')) {
      changed = (await approve(round, node, found.request, 'serving')) || changed;
      const known = status.servingSerial;
      status = await queryKubelet(round, node, { kind: 'serving', known, seconds: PICKUP_SECONDS });
    }
    if (status.serves) return changed;
    if (Date.now() < deadline) continue;
    const why =
      found.choice === 'one'
        ? `CSR ${found.request.name} is approved, but its certificate is not in use`
        : 'the kubelet has not created a matching CSR';
    throw failure('PreconditionFailed', `${node}: no serving certificate after ${WAIT_MS / 1000} s: ${why}`);
  }
}
