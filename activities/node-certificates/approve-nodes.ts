import { nodeCommonName } from '../../domain/cluster/kubelet/names.ts';
import type { LeftNode, NodeCertificateActs } from '../../domain/node-certificates/acts.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { type Reach, withApi } from '../connections/api/cluster-api.ts';
import { isNotFound } from '../connections/api/kubernetes-errors.ts';
import { failureTypeOf, messageOf } from '../failure.ts';
import { sideBySide } from '../side-by-side.ts';
import { giveClientCertificate } from './client-certificate.ts';
import { reachNodes } from './nodes.ts';
import { patiently } from './patiently.ts';
import { listRequestsOf } from './requests.ts';
import { checkQuorum, type Round } from './round.ts';
import { giveServingCertificate } from './serving-certificate.ts';

type Approving = NodeCertificateActs['approveNodes'];

/**
 * Handles masters one at a time, then other nodes `atOnce` at a time. A problem on one node does not block the others;
 * only an unreachable API or an authorization error fails the whole activity.
 */
export async function approveNodes(
  access: ClusterAccess,
  outer: Reach,
  input: Parameters<Approving>[0],
  by: string,
): ReturnType<Approving> {
  const { nodes, atOnce, runId, attempt, scripts } = input;
  const left: LeftNode[] = [];
  const changed = new Set<string>();
  await withApi(outer, async (api) => {
    const { signal } = outer;
    const { reach, listed, unreachable } = await patiently(signal, () =>
      reachNodes(access, outer, api, nodes, scripts),
    );
    const requests = listRequestsOf(new Set(nodes.map(nodeCommonName)), { api, signal });
    const round: Round = { reach, api, requests, listed, runId, attempt, by };
    const mend = async (node: string) => {
      try {
        const because = unreachable.get(node);
        if (because) throw because;
        if (await approveNode(round, node)) changed.add(node);
      } catch (error) {
        signal.throwIfAborted();
        if (!isOfOneNode(error)) throw error;
        left.push({ node, because: messageOf(error) });
      }
    };
    const isMaster = (node: string) => listed.some((one) => one.name === node && one.isMaster);
    await sideBySide(nodes.filter(isMaster), 1, mend);
    await sideBySide(
      nodes.filter((node) => !isMaster(node)),
      atOnce,
      mend,
    );
  });
  return { changed: changed.size > 0, sentence: sentenceOf(nodes, changed, left), left };
}

async function approveNode(round: Round, node: string): Promise<boolean> {
  await checkQuorum(round, node);
  const { look, changed } = await giveClientCertificate(round, node);
  return (await giveServingCertificate(round, node, look)) || changed;
}

function isOfOneNode(error: unknown): boolean {
  const type = failureTypeOf(error);
  return isNotFound(error) || (type !== undefined && type !== 'ApiUnreachable' && type !== 'ApiForbidden');
}

function sentenceOf(nodes: string[], changed: ReadonlySet<string>, left: LeftNode[]): string {
  const missed = new Set(left.map(({ node }) => node));
  const had = nodes.filter((node) => !missed.has(node) && !changed.has(node));
  const parts = [
    changed.size > 0 ? `approved CSRs for ${named([...changed])}` : 'approved no CSRs',
    ...(had.length > 0 ? [`no certificates were missing on ${named(had)}`] : []),
    ...(missed.size > 0 ? [`manual action required: ${named([...missed])}`] : []),
  ];
  return parts.join('; ');
}

function named(nodes: string[]): string {
  const shown = nodes.slice(0, 5).join(', ');
  return nodes.length > 5 ? `${shown} and ${nodes.length - 5} more` : shown;
}
