import { KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import type { Fault } from '../fault.ts';
import { restoreCredential } from '../shared/kubelet-credential.ts';
import { writeSecret } from '../shared/node-files.ts';
import { on } from '../shared/node-health.ts';
import { bootstrapRejected } from './bootstrap-credential.ts';
import { certificateExpired, DAY_MS, issueForNode } from './certificates.ts';

const SERVING_PEM = `${KUBELET_PKI}/kubelet-server-2026-01-02-03-04-05.pem`;

/** The kubelets recover once their CSRs are approved, client CSRs first. */
export const allMastersOff: Fault = offForWeeks({
  name: 'all-masters-off-for-weeks',
  sentence:
    'The cluster was off for weeks: the client and serving certificates of all three kubelets have expired.',
  symptom:
    'All three Nodes become Unknown; etcd and the API are running; each kubelet waits for a client certificate, submits a new CSR ' +
    'every 15 minutes, and requests a serving certificate only after it has a client certificate.',
  heal: "Restore each master's client certificate from the off-node backup, and approve the serving CSRs.",
  nodesOf: ({ masters }) => masters,
});

export const clusterOff: Fault = offForWeeks({
  name: 'cluster-off-for-weeks',
  sentence:
    'The cluster was off for weeks: the client and serving certificates of all kubelets have expired, including on the worker node.',
  symptom:
    'All four Nodes become Unknown; etcd and the API are running; each kubelet waits for a client certificate, submits a new CSR ' +
    'every 15 minutes, and requests a serving certificate only after it has a client certificate.',
  heal: "Restore each node's client certificate from the off-node backup, and approve the serving CSRs.",
  nodesOf({ masters, workers }) {
    if (workers.length > 0) return [...masters, ...workers];
    throw new Error('The lab has no worker node. Add one: cpr lab up --worker');
  },
});

interface OffForWeeks extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  nodesOf: (lab: Lab) => readonly string[];
}

function offForWeeks({ nodesOf, ...texts }: OffForWeeks): Fault {
  return {
    ...texts,

    async break(lab, _node, options) {
      const nodes = nodesOf(lab);
      // In such a cluster machine-approver does not run: its pod waits for a kubelet.
      changeDelays(lab.settings, { servingApprovedAfterSeconds: 'never' });
      await Promise.all(
        nodes.map(async (node) => {
          await expireServingCertificate(lab, node);
          await certificateExpired.break(lab, node, options);
        }),
      );
    },

    async healByForce(lab, _node, options) {
      resetDelays(lab.settings, 'servingApprovedAfterSeconds');
      await Promise.all(nodesOf(lab).map((node) => restoreCredential(lab, node, options)));
    },
  };
}

/** Takes effect at the kubelet's next start. */
async function expireServingCertificate(lab: Lab, node: string): Promise<void> {
  const now = Date.now();
  const { cert, key } = await issueForNode(lab, node, {
    use: ['server'],
    dnsNames: [node],
    addresses: [lab.address(node)],
    notBefore: new Date(now - 47 * DAY_MS),
    notAfter: new Date(now - 17 * DAY_MS),
  });
  await writeSecret(lab, node, SERVING_PEM, `${cert}${key}`);
  await on(lab, node, 'ln', '-sfn', SERVING_PEM, `${KUBELET_PKI}/kubelet-server-current.pem`);
}

/** Simulates a weekend without a working signer. */
export const allMastersExpired: Fault = {
  name: 'all-masters-expired',
  sentence:
    'The client certificates of all three kubelets have expired, and their bootstrap tokens are rejected.',
  symptom:
    'All three Nodes become Unknown; etcd and the API keep running, but no pod can be started or stopped on any node.',
  heal: "Restore each master's certificate, kubeconfig and bootstrap kubeconfig from the off-node backup.",

  async break(lab, _node, options) {
    for (const fault of [bootstrapRejected, certificateExpired]) {
      await Promise.all(lab.masters.map((master) => fault.break(lab, master, options)));
    }
  },

  async healByForce(lab, _node, options) {
    for (const master of lab.masters) await bootstrapRejected.healByForce(lab, master, options);
    await Promise.all(lab.masters.map((master) => restoreCredential(lab, master, options)));
  },
};
