import type { Kubernetes } from '../api/kubernetes.ts';
import type { Condition, CsrObject } from './objects.ts';
import { csrPath } from './reads.ts';

/** All writes to objects. They are also listed in deploy/rbac/README.md. */

export interface TokenReply {
  status?: { token?: string; expirationTimestamp?: string };
}

/** Creates a service account token. It cannot be read back, so a lost response means creating another. */
export function createToken(
  api: Kubernetes,
  { namespace, name }: { namespace: string; name: string },
  expirationSeconds: number,
): Promise<TokenReply> {
  return api.post(`/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`, {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: { expirationSeconds },
  });
}

/** Throws an error that matches `isConflict` if a CSR with this name exists. */
export function createCsr(
  api: Kubernetes,
  name: string,
  spec: { request: string; signerName: string; usages: string[] },
): Promise<CsrObject> {
  return api.post(csrPath, {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name },
    spec,
  });
}

/** Deletes the object only if it is unchanged since it was read; otherwise the error matches `isConflict`. */
export function deleteObject(
  api: Kubernetes,
  path: string,
  preconditions: { uid: string; resourceVersion: string },
): Promise<unknown> {
  return api.delete(path, { apiVersion: 'v1', kind: 'DeleteOptions', preconditions });
}

/** Sends the CSR back as it was read, plus the approval condition. Its resourceVersion is the precondition. */
export function putApproval(api: Kubernetes, csr: CsrObject, approval: Condition): Promise<CsrObject> {
  const conditions = [...(csr.status?.conditions ?? []), approval];
  return api.put(`${csrPath}/${encodeURIComponent(csr.metadata?.name ?? '')}/approval`, {
    ...csr,
    status: { ...csr.status, conditions },
  });
}
