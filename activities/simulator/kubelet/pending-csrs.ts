import { servingSigner } from '../../../domain/cluster/kubelet/names.ts';
import type { ClientCsr, PendingKubeletCsr } from '../../../domain/cluster/observation.ts';
import type { KnownNode, KubeletCsr } from '../../../domain/runbooks/node-certificates/predicate.ts';
import { kubeletCsr } from '../observations/control-plane.ts';
import type { SimulatedCluster, SimulatedNode } from '../state.ts';

/** Kubelet CSRs and their Nodes. */

export function csrsIn(cluster: SimulatedCluster): KubeletCsr[] {
  const client = cluster.csrs.map((csr) => ({ ...csr, names: { dnsNames: [], addresses: [], others: 0 } }));
  const serving = nodesOf(cluster).flatMap(([name, { servingRequests = [] }]) =>
    servingRequests.map((csr) => ({ ...csr, names: { dnsNames: [name], addresses: [], others: 0 } })),
  );
  return [...client, ...serving];
}

export function knownNodesIn(cluster: SimulatedCluster): KnownNode[] {
  return nodesOf(cluster).map(([name, { kubeletActive, certificate, runsAsAdmin }]) => ({
    name,
    isMaster: cluster.nodes[name] !== undefined,
    ready: kubeletActive && (certificate === 'present' || runsAsAdmin) ? 'True' : 'Unknown',
    addresses: [{ type: 'Hostname', address: name }],
  }));
}

function nodesOf({ nodes, workers = {} }: SimulatedCluster): [string, SimulatedNode][] {
  return [...Object.entries(nodes), ...Object.entries(workers)];
}

export function pendingCsrsIn(cluster: SimulatedCluster): PendingKubeletCsr[] {
  return csrsIn(cluster)
    .filter(({ state }) => state === 'Pending')
    .map(({ name, requester, createdAt, commonName, signerName }) => ({
      name,
      kind: signerName === servingSigner ? 'serving' : 'client',
      requester,
      node: commonName.replace(/^system:node:/, ''),
      createdAt,
    }));
}

/** The serving CSR that the kubelet on `node` submits with its client certificate. */
export function servingCsr(node: string, now: Date, number = 1): ClientCsr {
  return kubeletCsr(node, {
    name: `csr-${node}-${number}`,
    uid: `uid-csr-${node}-${number}`,
    createdAt: now.toISOString(),
    signerName: servingSigner,
    requester: `system:node:${node}`,
    requesterGroups: ['system:nodes', 'system:authenticated'],
    usages: ['digital signature', 'server auth'],
    hasSubjectAlternativeNames: true,
  });
}
