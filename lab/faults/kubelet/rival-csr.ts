import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { during } from '../../../lib/progress.ts';
import { type ApiCredential, openApi } from '../../cluster/api/client.ts';
import { CSRS, listCsrs } from '../../cluster/api/signing-requests.ts';
import { pairOf, SERVER_CA } from '../../cluster/certificates/cluster-pki.ts';
import { binding } from '../../cluster/initial-objects.ts';
import type { Lab } from '../../handle.ts';
import { waitUntil } from '../../host/wait.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { clientRequest } from '../shared/client-request.ts';
import { deleteSavedFiles, savedDir } from '../shared/saved-files.ts';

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
