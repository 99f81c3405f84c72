import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
import { during } from '../../../lib/progress.ts';
import { Pkcs10CertificateRequestGenerator } from '../../../lib/x509.ts';
import { type Api, type ApiCredential, create, listOf, openApi, remove } from '../../cluster/api/client.ts';
import { CLIENT_SIGNER, CSRS, listCsrs } from '../../cluster/api/signing-requests.ts';
import { pairOf, SERVER_CA } from '../../cluster/certificates/cluster-pki.ts';
import { binding } from '../../cluster/initial-objects.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { deleteSavedFiles, savedDir } from '../shared/saved-files.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

interface Labels {
  labels?: Record<string, string>;
}

/** A CSR like the one a kubelet submits for its client certificate. The new private key is discarded. */
export async function clientRequest(node: string, metadata: Labels = {}): Promise<object> {
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: [{ O: ['system:nodes'] }, { CN: [`system:node:${node}`] }],
    keys,
    signingAlgorithm: ALGORITHM,
  });
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { generateName: 'csr-', ...metadata },
    spec: {
      signerName: CLIENT_SIGNER,
      // The usages for an elliptic-curve key.
      usages: ['digital signature', 'client auth'],
      request: Buffer.from(`${request.toString('pem')}\n`).toString('base64'),
    },
  };
}

export const rivalCsr: Fault = csrFault({
  name: 'rival-csr',
  sentence:
    "Another holder of the bootstrap credential submits a CSR for the node's identity, with a different key.",
  symptom: "A pending CSR that looks like the kubelet's: same requester, subject and usages.",
  file: submitRivalCsr,
});

export const foreignCsr: Fault = csrFault({
  name: 'foreign-csr',
  sentence: "A service account other than the bootstrap account submits a CSR for the node's identity.",
  symptom: 'A pending CSR for the node whose requester is not a kubelet.',
  file: submitForeignCsr,
});

/** Only the CSR exists, not the worker node. */
export const workerRequestPending: Fault = csrFault({
  name: 'worker-request-pending',
  sentence: 'A worker node that was off for a long time submits a client CSR, which is not approved.',
  symptom: 'A pending CSR from node-bootstrapper for worker-9; the node does not join the cluster.',
  file: (lab, node) =>
    submitCsr(lab, {
      fault: 'worker-request-pending',
      brokenOn: node,
      subject: 'worker-9',
      as: pairOf(lab.pki, 'node-bootstrapper'),
    }),
});

interface CsrFault extends FaultTexts {
  file: typeof submitRivalCsr;
}

const NODES = 200;
const CSRS_PER_NODE = 10;
const CONCURRENCY = 16;
const MARK = 'lab.test/stale-requests';
const LONG_AGO = '2026-01-02T03:04:05Z';
/** Start of the unused range above the lab's own addresses. */
const FIRST_ADDRESS = 30;

export const nodesWithStaleRequests: Fault = {
  name: 'nodes-with-stale-requests',
  sentence: `${NODES} worker nodes are permanently gone and left ${NODES * CSRS_PER_NODE} stale CSRs.`,
  symptom:
    'kubectl get csr lists pages of Pending CSRs that look like those of real kubelets; the Nodes are Unknown, and ' +
    'their addresses are unreachable.',
  heal: 'Delete these Nodes and CSRs.',

  break: (lab, _node, { progress, signal }) =>
    withClients(lab, async ({ admin, bootstrapper }) => {
      const { subnet } = lab.settings;
      const names = Array.from({ length: NODES }, (_, index) => `gone-${String(index).padStart(3, '0')}`);
      const addNode = (name: string) =>
        makeNode(admin, name, `${subnet}.${FIRST_ADDRESS + names.indexOf(name)}`);
      await during(progress, `${NODES} Nodes without a machine`, () => forEach(names, addNode, signal));
      const submit = (name: string) => submitCsrs(bootstrapper, name);
      await during(progress, `${NODES * CSRS_PER_NODE} CSRs`, () => forEach(names, submit, signal));
    }),

  healByForce: (lab, _node, { progress, signal }) =>
    withClients(lab, async ({ admin }) => {
      for (const path of [CSRS, '/api/v1/nodes']) {
        const marked = await listOf(admin, `${path}?labelSelector=${encodeURIComponent(MARK)}`);
        await during(progress, `${marked.length} objects deleted from ${path}`, () =>
          forEach(marked, ({ metadata }) => remove(admin, `${path}/${metadata.name}`), signal),
        );
      }
    }),
};

function csrFault({ file, ...texts }: CsrFault): Fault {
  const { name } = texts;
  return {
    ...texts,
    heal: 'Delete these CSRs.',

    async break(lab, node, { progress, signal }) {
      await during(progress, `${node}: ${name} submitted`, async () => {
        const filed = await file(lab, node);
        const pending = async () =>
          (await listCsrs(lab.api)).some((csr) => csr.name === filed.name && csr.pending) || 'absent';
        await waitUntil(`${filed.name} pending`, pending, { withinMs: 10_000, signal });
      });
    },

    async healByForce(lab, node, { progress }) {
      await during(progress, `${node}: CSRs of ${name} deleted`, async () => {
        const dir = savedDir(lab, name, node);
        const ours = new Set(existsSync(dir) ? readdirSync(dir) : []);
        for (const csr of await listCsrs(lab.api)) {
          if (ours.has(csr.name)) await lab.api.send('DELETE', `${CSRS}/${csr.name}`);
        }
        deleteSavedFiles(lab, name, node);
      });
    },
  };
}

interface SubmittedCsr {
  name: string;
  uid: string;
}

/** Submits a CSR that differs from the kubelet's only in its key. Can be called repeatedly. */
export function submitRivalCsr(lab: Lab, node: string): Promise<SubmittedCsr> {
  return submitCsr(lab, {
    fault: 'rival-csr',
    brokenOn: node,
    subject: node,
    as: pairOf(lab.pki, 'node-bootstrapper'),
  });
}

/** The account has the same permissions as the bootstrap account. Its CSR is not approved automatically. */
async function submitForeignCsr(lab: Lab, node: string): Promise<SubmittedCsr> {
  await lab.kubectl(['apply', '-f', '-'], { input: FOREIGN_ACCOUNT });
  const token = await lab.kubectl(['create', 'token', 'somebody', '-n', 'default', '--duration=10m']);
  const as = { token: token.trim() };
  return submitCsr(lab, { fault: 'foreign-csr', brokenOn: node, subject: node, as });
}

const FOREIGN_ACCOUNT = JSON.stringify({
  apiVersion: 'v1',
  kind: 'List',
  items: [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'somebody', namespace: 'default' } },
    binding('somebody-files-requests', 'system:node-bootstrapper', {
      kind: 'ServiceAccount',
      name: 'somebody',
      namespace: 'default',
    }),
  ],
});

interface CsrSubmission {
  fault: string;
  /** The node that the fault targets. `lab heal` uses it to find the CSR. */
  brokenOn: string;
  /** The node in the CSR's subject. */
  subject: string;
  as: ApiCredential;
}

async function submitCsr(lab: Lab, { fault, brokenOn, subject, as }: CsrSubmission): Promise<SubmittedCsr> {
  const requester = openApi(lab.settings, lab.pki.read(SERVER_CA), as);
  const { metadata } = await requester.send<{ metadata: SubmittedCsr }>(
    'POST',
    CSRS,
    await clientRequest(subject),
  );
  const dir = savedDir(lab, fault, brokenOn);
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  writeFileSync(join(dir, metadata.name), '');
  return metadata;
}

interface Clients {
  admin: Api;
  bootstrapper: Api;
}

/** Reuses connections, because thousands of TLS handshakes would take longer than the requests. */
async function withClients({ pki, settings }: Lab, work: (callers: Clients) => Promise<void>): Promise<void> {
  const agent = new Agent({ keepAlive: true, maxSockets: CONCURRENCY });
  const open = (user: string) => openApi(settings, pki.read(SERVER_CA), pairOf(pki, user), { agent });
  try {
    await work({ admin: open('admin'), bootstrapper: open('node-bootstrapper') });
  } finally {
    agent.destroy();
  }
}

/** Creates a Node that has been Unknown for months. */
async function makeNode(api: Api, name: string, address: string): Promise<void> {
  const labels = { 'node-role.kubernetes.io/worker': '', 'kubernetes.io/hostname': name, [MARK]: '' };
  await create(api, '/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name, labels } });
  const since = { lastHeartbeatTime: LONG_AGO, lastTransitionTime: LONG_AGO };
  const message = 'Kubelet stopped posting node status.';
  const ready = { type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown', message, ...since };
  const addresses = [
    { type: 'InternalIP', address },
    { type: 'Hostname', address: name },
  ];
  await api.send('PATCH', `/api/v1/nodes/${name}/status`, { status: { conditions: [ready], addresses } });
}

async function submitCsrs(api: Api, node: string): Promise<void> {
  // A node's CSRs share one key: the difference is hard to detect, and generating 2,000 keys is slow.
  const request = await clientRequest(node, { labels: { [MARK]: '' } });
  for (let made = 0; made < CSRS_PER_NODE; made++) await api.send('POST', CSRS, request);
}

function forEach<T>(items: T[], work: (item: T) => Promise<void>, signal?: AbortSignal): Promise<void> {
  return forEachConcurrently(items, CONCURRENCY, async (item) => {
    signal?.throwIfAborted();
    await work(item);
  });
}
