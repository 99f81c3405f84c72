import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ApiCredential, openApi } from '../../cluster/api/client.ts';
import { CSRS, listCsrs } from '../../cluster/api/signing-requests.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { clientRequest } from '../shared/client-request.ts';
import { forget, savedDir } from '../shared/saved-files.ts';

export const rivalCsr: Fault = requestFault({
  name: 'rival-csr',
  sentence:
    "Another holder of the bootstrap credential submits a CSR for the node's identity, with a different key.",
  symptom: "A pending CSR that looks like the kubelet's: same requester, subject and usages.",
  file: fileRivalCsr,
});

export const foreignCsr: Fault = requestFault({
  name: 'foreign-csr',
  sentence: "A service account other than the bootstrap account submits a CSR for the node's identity.",
  symptom: 'A pending CSR for the node whose requester is not a kubelet.',
  file: fileForeignCsr,
});

/** Only the CSR exists, not the worker node. */
export const workerRequestPending: Fault = requestFault({
  name: 'worker-request-pending',
  sentence: 'A worker node that was off for a long time submits a client CSR, which is not approved.',
  symptom: 'A pending CSR from node-bootstrapper for worker-9; the node does not join the cluster.',
  file: (lab, node) =>
    fileCsr(lab, {
      fault: 'worker-request-pending',
      brokenOn: node,
      subject: 'worker-9',
      as: bootstrapperOf(lab),
    }),
});

interface RequestFault extends Pick<Fault, 'name' | 'sentence' | 'symptom'> {
  file: typeof fileRivalCsr;
}

function requestFault({ name, sentence, symptom, file }: RequestFault): Fault {
  return {
    name,
    sentence,
    symptom,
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
        forget(lab, name, node);
      });
    },
  };
}

interface Filed {
  name: string;
  uid: string;
}

/** Submits a CSR that differs from the kubelet's only in its key. Can be called repeatedly. */
export function fileRivalCsr(lab: Lab, node: string): Promise<Filed> {
  return fileCsr(lab, { fault: 'rival-csr', brokenOn: node, subject: node, as: bootstrapperOf(lab) });
}

function bootstrapperOf({ pki }: Lab): ApiCredential {
  return { cert: pki.read('node-bootstrapper.crt'), key: pki.read('node-bootstrapper.key') };
}

/** The account has the same permissions as the bootstrap account. Its CSR is not approved automatically. */
async function fileForeignCsr(lab: Lab, node: string): Promise<Filed> {
  await lab.kubectl(['apply', '-f', '-'], { input: FOREIGNER });
  const token = await lab.kubectl(['create', 'token', 'somebody', '-n', 'default', '--duration=10m']);
  const as = { token: token.trim() };
  return fileCsr(lab, { fault: 'foreign-csr', brokenOn: node, subject: node, as });
}

const FOREIGNER = JSON.stringify({
  apiVersion: 'v1',
  kind: 'List',
  items: [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'somebody', namespace: 'default' } },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRoleBinding',
      metadata: { name: 'somebody-files-requests' },
      roleRef: {
        apiGroup: 'rbac.authorization.k8s.io',
        kind: 'ClusterRole',
        name: 'system:node-bootstrapper',
      },
      subjects: [{ kind: 'ServiceAccount', name: 'somebody', namespace: 'default' }],
    },
  ],
});

interface RequestToFile {
  fault: string;
  /** The node that the fault targets. `lab heal` uses it to find the CSR. */
  brokenOn: string;
  /** The node in the CSR's subject. */
  subject: string;
  as: ApiCredential;
}

async function fileCsr(lab: Lab, { fault, brokenOn, subject, as }: RequestToFile): Promise<Filed> {
  const requester = openApi(lab.settings, lab.pki.read('kube-apiserver-server-ca.crt'), as);
  const { metadata } = await requester.send<{ metadata: Filed }>('POST', CSRS, await clientRequest(subject));
  const dir = savedDir(lab, fault, brokenOn);
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  writeFileSync(join(dir, metadata.name), '');
  return metadata;
}
