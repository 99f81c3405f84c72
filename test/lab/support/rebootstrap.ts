import { setTimeout as sleep } from 'node:timers/promises';
import { approve, CLIENT_SIGNER, type Csr, listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import { removeCertificates } from '../../../lab/faults/shared/kubelet-credential.ts';
import { restartKubelet } from '../../../lab/faults/shared/kubelet-unit.ts';
import { untilHealthy } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';

const WAIT_MS = 90_000;

/** Reproduces the incident unless the bootstrap kubeconfig really works. */
export async function removeCertificateAndRestart(lab: Lab, node: string): Promise<void> {
  await removeCertificates(lab, node);
  await restartKubelet(lab, node);
}

/** Waits for the kubelet to submit a CSR, approves it, and waits until the node is healthy. */
export async function approveKubeletCsrSince(lab: Lab, node: string, since: Date): Promise<Csr> {
  const deadline = Date.now() + WAIT_MS;
  for (;;) {
    const request = (await listCsrs(lab.api)).find((csr) => isNewCsrFor(csr, node, since));
    if (request) {
      await approve(lab.api, request);
      await untilHealthy(lab, node, since);
      return request;
    }
    if (Date.now() > deadline) throw new Error(`${node} submitted no CSR within ${WAIT_MS / 1000} s`);
    await sleep(300);
  }
}

/** API server timestamps have a resolution of one second. */
function isNewCsrFor({ signerName, node, createdAt, pending }: Csr, wanted: string, since: Date): boolean {
  const isNew = Date.parse(createdAt) >= Math.floor(since.getTime() / 1000) * 1000;
  return signerName === CLIENT_SIGNER && node === wanted && pending && isNew;
}
