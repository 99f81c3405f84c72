import { issue, loadSigner } from '../../cluster/certificates/issue.ts';
import { KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import type { Fault } from '../fault.ts';
import { restoreCredential } from '../shared/kubelet-credential.ts';
import { writeSecret } from '../shared/node-files.ts';
import { on } from '../shared/node-health.ts';
import { kubeletCertificates } from './certificates.ts';

const DAY_MS = 24 * 3600 * 1000;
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
      const expired = kubeletCertificates.find(({ name }) => name === 'kubelet-certificate-expired');
      await Promise.all(
        nodes.map(async (node) => {
          await expireServingCertificate(lab, node);
          await expired?.break(lab, node, options);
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
  const signer = await loadSigner({
    cert: lab.pki.read('csr-signer.crt'),
    key: lab.pki.read('csr-signer.key'),
  });
  const { cert, key } = await issue(signer, {
    commonName: `system:node:${node}`,
    organizations: ['system:nodes'],
    use: ['server'],
    dnsNames: [node],
    addresses: [lab.address(node)],
    notBefore: new Date(now - 47 * DAY_MS),
    notAfter: new Date(now - 17 * DAY_MS),
  });
  await writeSecret(lab, node, SERVING_PEM, `${cert}${key}`);
  await on(lab, node, 'ln', '-sfn', SERVING_PEM, `${KUBELET_PKI}/kubelet-server-current.pem`);
}
