import type { ClientCsr } from '../../domain/cluster/observation.ts';
import { known, unknown } from '../../domain/cluster/reading.ts';
import { chooseClientCsr, chooseServingCsr } from '../../domain/runbooks/node-certificates/choice.ts';
import type { UnrecoveredNode } from '../../domain/runbooks/node-certificates/observation.ts';
import { summarizePendingCsrs } from '../../domain/runbooks/node-certificates/pending.ts';
import { createCsrMatcher } from '../../domain/runbooks/node-certificates/predicate.ts';
import { failure, messageOf } from '../common/failure.ts';
import { approvedNode, authenticate, restartKubeletOn } from '../simulator/kubelet/actions.ts';
import { csrsIn, knownNodesIn, servingCsr } from '../simulator/kubelet/pending-csrs.ts';
import { nodeIn, type SimulatedCluster } from '../simulator/state.ts';
import type { NodeCertificateActivities } from './activities.ts';

type ApproveNodesInput = Parameters<NodeCertificateActivities['approveNodes']>[0];

export function simulatedNodeCertificate(
  cluster: SimulatedCluster,
  clock: () => Date,
): NodeCertificateActivities {
  return {
    readAwaitedCertificates: async () => {
      const source = 'GET nodes, certificatesigningrequests';
      if (!cluster.apiReachable) {
        const unread = unknown('connect ECONNREFUSED', source);
        return { nodes: unread, strangers: [], powers: unread };
      }
      const { nodes, strangers } = summarizePendingCsrs(
        knownNodesIn(cluster),
        csrsIn(cluster),
        clock().getTime(),
      );
      const permissions = { approveClient: cluster.mayApprove, approveServing: cluster.mayApprove };
      return {
        nodes: known(nodes, source),
        strangers,
        powers: known(permissions, 'SelfSubjectAccessReview'),
      };
    },

    approveNodes: async (input) => {
      if (!cluster.apiReachable) throw failure('ApiUnreachable', 'connect ECONNREFUSED');
      const left: UnrecoveredNode[] = [];
      const before = cluster.effects.length;
      for (const node of input.nodes)
        try {
          approveClient(cluster, input, node, clock());
          approveServing(cluster, node);
        } catch (error) {
          left.push({ node, because: messageOf(error) });
        }
      const approved = cluster.effects.length - before;
      return { changed: approved > 0, sentence: `Approved ${approved} CSRs.`, left };
    },

    proveNodesServe: async ({ nodes }) => {
      const ready = knownNodesIn(cluster).filter(({ ready: state }) => state === 'True');
      const missing = nodes.filter(
        (node) =>
          !ready.some(({ name }) => name === node) || nodeIn(cluster, node).servingRequests !== undefined,
      );
      if (missing.length > 0) throw failure('NotYetHealthy', `not serving yet: ${missing.join(', ')}`);
      const sentence = `${nodes.join(', ')}: Ready, with serving certificates`;
      return { changed: false, sentence, proofs: [sentence] };
    },
  };
}

function approveClient(cluster: SimulatedCluster, input: ApproveNodesInput, name: string, now: Date): void {
  const node = approvedNode(cluster, { ...input, node: name });
  if (!node.kubeletActive)
    throw failure('PreconditionFailed', `${name}: the kubelet is not running, so it cannot submit a CSR`);
  if (node.certificate === 'present') return;
  const since = Date.parse(node.startedAt);
  let found = chooseClientCsr(matchingCsrs(cluster, name), (csr) => Date.parse(csr.createdAt) >= since);
  if (found.choice !== 'one') {
    const before = cluster.csrs.map(({ uid }) => uid);
    restartKubeletOn(cluster, name, now);
    found = chooseClientCsr(matchingCsrs(cluster, name), ({ uid }) => !before.includes(uid));
  }
  if (found.choice !== 'one')
    throw failure('TwoMatchingCsrs', `${found.choice} of the node's CSRs may be the kubelet's`);
  const { uid } = found.request;
  const csr = cluster.csrs.find((one) => one.uid === uid)!;
  Object.assign(csr, { state: 'Approved', issued: true });
  authenticate(cluster, name, now);
  node.servingRequests = [servingCsr(name, now)];
  cluster.effects.push(`approve client ${name}`);
}

function matchingCsrs(cluster: SimulatedCluster, name: string): ClientCsr[] {
  const matchCsr = createCsrMatcher(knownNodesIn(cluster));
  return csrsIn(cluster).filter((request) => {
    const match = matchCsr(request);
    return match.fits && match.node === name && match.kind === 'client';
  });
}

function approveServing(cluster: SimulatedCluster, name: string): void {
  const node = nodeIn(cluster, name);
  if (chooseServingCsr(node.servingRequests ?? []).choice !== 'one') return;
  delete node.servingRequests;
  cluster.effects.push(`approve serving ${name}`);
}
