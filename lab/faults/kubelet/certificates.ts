import { during } from '../../../lib/progress.ts';
import { pairOf } from '../../cluster/certificates/cluster-pki.ts';
import {
  issue,
  type KeyPair,
  loadSigner,
  makeSigner,
  type Request,
} from '../../cluster/certificates/issue.ts';
import { KUBELET_PKI } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { survivorOf } from '../shared/etcd-members.ts';
import {
  CURRENT_PEM,
  pemPath,
  putCertificate,
  removeCertificates,
  restoreCredential,
  saveCredential,
} from '../shared/kubelet-credential.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { journalShows, readText, writeSecret } from '../shared/node-files.ts';
import { on, renewsItsLease, showNodeNotReady } from '../shared/node-health.ts';
import { bootstrapRejected } from './bootstrap-credential.ts';

/** One way for a kubelet to lose its client certificate. */
interface CertificateFault extends FaultTexts {
  /** Changes files while the kubelet is stopped. */
  spoil: (lab: Lab, node: string) => Promise<unknown>;
  /** The resulting message in the kubelet journal, or `renewsItsLease` if the kubelet keeps working. */
  seen: RegExp | typeof renewsItsLease;
  /** The kubelet keeps running while the files change. */
  running?: true;
}

/** Which message appears depends on the bootstrap credential. */
const NO_IDENTITY = /User "system:anonymous" cannot|unable to load bootstrap kubeconfig/;
const DAY_MS = 24 * 3600 * 1000;

const EXPIRED: CertificateFault = {
  name: 'kubelet-certificate-expired',
  sentence: "The kubelet's client certificate has expired.",
  symptom:
    'The kubelet logs "part of the existing bootstrap client certificate … is expired", then behaves as if it had no certificate.',
  spoil: async (lab, node) => putCertificate(lab, node, pem(await expired(lab, node))),
  seen: /existing bootstrap client certificate.* is expired/,
};

const variants: readonly CertificateFault[] = [
  {
    name: 'kubelet-certificate-missing',
    sentence: "The kubelet's client certificate is missing; its bootstrap credential is unchanged.",
    symptom:
      'With a valid bootstrap credential: system:anonymous in the journal and a pending CSR. ' +
      'With none: the kubelet exits on startup with "unable to load bootstrap kubeconfig".',
    spoil: removeCertificates,
    seen: NO_IDENTITY,
  },
  EXPIRED,
  {
    name: 'kubelet-certificate-foreign-ca',
    sentence: "The kubelet's client certificate is signed by a CA that the API does not trust.",
    symptom:
      'The kubelet logs Unauthorized, never system:anonymous; only the API server log shows the reason.',
    spoil: async (lab, node) => {
      const foreignCa = await makeSigner('csr-signer');
      await putCertificate(lab, node, pem(await issue(foreignCa, requestOf(node))));
    },
    seen: /"Unable to register node with API server".*Unauthorized/,
  },
  {
    name: 'kubelet-certificate-empty',
    sentence: "The kubelet's client certificate file is empty.",
    symptom: 'The kubelet exits on startup with "could not convert data … into cert/key pair".',
    spoil: (lab, node) => putCertificate(lab, node, ''),
    seen: /could not convert data from .* into cert\/key pair/,
  },
  {
    name: 'kubelet-certificate-without-key',
    sentence: "The kubelet's client certificate file has no private key.",
    symptom: 'The kubelet exits on startup with "found a certificate rather than a key in the PEM".',
    spoil: async (lab, node) => putCertificate(lab, node, (await issueForNode(lab, node)).cert),
    seen: /could not convert data from .* into cert\/key pair/,
  },
  {
    name: 'kubelet-certificate-no-link',
    sentence: "The kubelet's client certificate is a regular file instead of a symlink; it still works.",
    symptom:
      'None until the kubelet rotates the certificate; then it repeatedly logs "to be a symlink but it is a file".',
    spoil: async (lab, node) => {
      const content = await readText(lab, node, CURRENT_PEM);
      if (content === undefined)
        throw new Error(`${node} has no client certificate to replace the symlink with`);
      await removeCertificates(lab, node);
      await writeSecret(lab, node, CURRENT_PEM, content);
    },
    seen: renewsItsLease,
  },
  {
    name: 'kubelet-certificate-other-node',
    sentence: "The kubelet's client certificate was issued for another node.",
    symptom: "Every request is forbidden under the other node's name, including the kubelet's own CSR.",
    spoil: async (lab, node) =>
      putCertificate(lab, node, pem(await issueForNode(lab, survivorOf(lab, node)))),
    seen: /is not allowed to modify node|User "system:node:[^"]*" cannot/,
  },
  {
    name: 'kubelet-certificate-unlinked',
    sentence:
      "The kubelet's client certificate symlink is dangling, but a valid certificate is still in the same directory.",
    symptom: 'The same as with no certificate, but an older kubelet-client-….pem is valid.',
    spoil: (lab, node) => on(lab, node, 'ln', '-sfn', pemPath('2026-12-31-23-59-59'), CURRENT_PEM),
    seen: NO_IDENTITY,
  },
  {
    name: 'kubelet-certificate-deleted',
    sentence: "The kubelet's client certificate was deleted, but the running kubelet still has it in memory.",
    symptom: 'None until the kubelet restarts or rotates the certificate; the Node stays Ready.',
    spoil: removeCertificates,
    seen: renewsItsLease,
    running: true,
  },
];

/** All client certificate faults. The kubelet's reaction depends on its bootstrap credential, a separate fault. */
export const kubeletCertificates: readonly Fault[] = variants.map(certificateFault);
const certificateExpired = certificateFault(EXPIRED);

function certificateFault({ spoil, seen, running, ...texts }: CertificateFault): Fault {
  return {
    ...texts,
    onWorkers: true,
    heal: 'Restore the certificate and kubeconfig from the off-node backup; restart the kubelet.',

    async break(lab, node, options) {
      const { progress, signal } = options;
      const since = new Date();
      await during(progress, `${node}: client certificate modified`, async () => {
        await saveCredential(lab, node);
        if (!running) await stopKubelet(lab, node);
        await spoil(lab, node);
        if (!running) await startKubelet(lab, node);
      });
      const text = `${node}: symptom of ${texts.name} observed`;
      const probe = () =>
        seen instanceof RegExp ? journalShows(lab, node, seen, since) : seen(lab, node, since);
      await showWaiting(progress, text, probe, { withinMs: 2 * 60_000, signal, usually: '10 s' });
      if (seen !== renewsItsLease) await showNodeNotReady(lab, node, options);
    },

    healByForce: restoreCredential,
  };
}

function requestOf(node: string): Request {
  return { commonName: `system:node:${node}`, organizations: ['system:nodes'], use: ['client'] };
}

/** Issues a node certificate with the cluster's own signer. */
async function issueForNode(lab: Lab, node: string, fields: Partial<Request> = {}): Promise<KeyPair> {
  return issue(await loadSigner(pairOf(lab.pki, 'csr-signer')), { ...requestOf(node), ...fields });
}

/** Backfields the certificate, because the nodes share the host's clock. */
function expired(lab: Lab, node: string): Promise<KeyPair> {
  const now = Date.now();
  return issueForNode(lab, node, {
    notBefore: new Date(now - 31 * DAY_MS),
    notAfter: new Date(now - DAY_MS),
  });
}

/** In the kubelet's order. */
function pem({ cert, key }: KeyPair): string {
  return `${cert}${key}`;
}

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
