import {
  issue,
  type KeyPair,
  loadSigner,
  makeSigner,
  type Request,
} from '../../cluster/certificates/issue.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault, FaultOptions } from '../fault.ts';
import {
  CURRENT_PEM,
  pemPath,
  putCertificate,
  removeCertificates,
  restoreCredential,
  saveCredential,
} from '../shared/kubelet-credential.ts';
import { startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { kubeletJournal, readText, writeSecret } from '../shared/node-files.ts';
import { leaseOf, on, showNodeNotReady } from '../shared/node-health.ts';

/** One way for a kubelet to lose its client certificate. */
interface CertificateFault extends Pick<Fault, 'name' | 'sentence' | 'symptom'> {
  /** Changes files while the kubelet is stopped. */
  spoil(lab: Lab, node: string): Promise<void>;
  /** The resulting message in the kubelet journal, or `renewsItsLease` if the kubelet keeps working. */
  seen: RegExp | typeof renewsItsLease;
  /** The kubelet keeps running while the files change. */
  running?: true;
}

const HEAL = 'Restore the certificate and kubeconfig from the off-node backup; restart the kubelet.';
/** Which message appears depends on the bootstrap credential. */
const NO_IDENTITY = /User "system:anonymous" cannot|unable to load bootstrap kubeconfig/;
const DAY_MS = 24 * 3600 * 1000;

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
  {
    name: 'kubelet-certificate-expired',
    sentence: "The kubelet's client certificate has expired.",
    symptom:
      'The kubelet logs "part of the existing bootstrap client certificate … is expired", then behaves as if it had no certificate.',
    spoil: async (lab, node) => putCertificate(lab, node, pem(await expired(lab, node))),
    seen: /existing bootstrap client certificate.* is expired/,
  },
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
    spoil: async (lab, node) => putCertificate(lab, node, pem(await issueForNode(lab, otherThan(lab, node)))),
    seen: /is not allowed to modify node|User "system:node:[^"]*" cannot/,
  },
  {
    name: 'kubelet-certificate-unlinked',
    sentence:
      "The kubelet's client certificate symlink is dangling, but a valid certificate is still in the same directory.",
    symptom: 'The same as with no certificate, but an older kubelet-client-….pem is valid.',
    spoil: (lab, node) =>
      on(lab, node, 'ln', '-sfn', pemPath('2026-12-31-23-59-59'), CURRENT_PEM).then(nothing),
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
export const kubeletCertificates: readonly Fault[] = variants.map((variant) => ({
  name: variant.name,
  onWorkers: true,
  sentence: variant.sentence,
  symptom: variant.symptom,
  heal: HEAL,
  break: (lab, node, options) => breakCertificate(lab, node, variant, options),
  healByForce: restoreCredential,
}));

async function breakCertificate(
  lab: Lab,
  node: string,
  variant: CertificateFault,
  options: FaultOptions,
): Promise<void> {
  const { progress, signal } = options;
  const since = new Date();
  await during(progress, `${node}: client certificate modified`, async () => {
    await saveCredential(lab, node);
    if (!variant.running) await stopKubelet(lab, node);
    await variant.spoil(lab, node);
    if (!variant.running) await startKubelet(lab, node);
  });
  const text = `${node}: symptom of ${variant.name} observed`;
  const probe = () => symptom(lab, node, variant.seen, since);
  await showWaiting(progress, text, probe, { withinMs: 2 * 60_000, signal, usually: '10 s' });
  if (variant.seen !== renewsItsLease) await showNodeNotReady(lab, node, options);
}

async function symptom(
  lab: Lab,
  node: string,
  seen: CertificateFault['seen'],
  since: Date,
): Promise<true | string> {
  if (typeof seen === 'function') return seen(lab, node, since);
  return seen.test(await kubeletJournal(lab, node, since)) || `no match for ${seen} in the journal yet`;
}

async function renewsItsLease(lab: Lab, node: string, since: Date): Promise<true | string> {
  const { renewTime } = await leaseOf(lab, 'kube-node-lease', node);
  return (renewTime !== undefined && new Date(renewTime) > since) || 'the lease has not been renewed';
}

function requestOf(node: string): Request {
  return { commonName: `system:node:${node}`, organizations: ['system:nodes'], use: ['client'] };
}

/** Issues a node certificate with the cluster's own signer. */
async function issueForNode(lab: Lab, node: string, dates: Partial<Request> = {}): Promise<KeyPair> {
  const pair = { cert: lab.pki.read('csr-signer.crt'), key: lab.pki.read('csr-signer.key') };
  return issue(await loadSigner(pair), { ...requestOf(node), ...dates });
}

/** Backdates the certificate, because the nodes share the host's clock. */
function expired(lab: Lab, node: string): Promise<KeyPair> {
  const now = Date.now();
  return issueForNode(lab, node, {
    notBefore: new Date(now - 31 * DAY_MS),
    notAfter: new Date(now - DAY_MS),
  });
}

function otherThan(lab: Lab, node: string): string {
  return lab.masters.find((master) => master !== node) ?? '';
}

/** In the kubelet's order. */
function pem({ cert, key }: KeyPair): string {
  return `${cert}${key}`;
}

function nothing(): void {}
