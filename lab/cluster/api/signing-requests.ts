import { Pkcs10CertificateRequest } from '../../../lib/x509.ts';
import { MASTERS, WORKER } from '../../settings.ts';
import { BOOTSTRAPPER_USER } from '../certificates/cluster-pki.ts';
import { type Api, listOf } from './client.ts';

export const CSRS = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
export const CLIENT_SIGNER = 'kubernetes.io/kube-apiserver-client-kubelet';
export const SERVING_SIGNER = 'kubernetes.io/kubelet-serving';

/** A CSR, with the subject parsed from its PEM. */
export interface Csr {
  name: string;
  uid: string;
  createdAt: string;
  signerName: string;
  requester: string;
  /** The node name, such as `master-1`, if the subject is exactly a node identity. */
  node: string | undefined;
  pending: boolean;
  issued: boolean;
  object: CsrObject;
}

interface CsrObject {
  metadata: { name: string; uid: string; creationTimestamp: string };
  spec: { signerName: string; username: string; request: string };
  status?: { conditions?: object[]; certificate?: string };
}

/** All CSRs in the cluster, newest first. */
export async function listCsrs(api: Api): Promise<Csr[]> {
  return (await listOf<CsrObject>(api, CSRS))
    .map(readCsr)
    .toSorted((a, b) => b.createdAt.localeCompare(a.createdAt) || b.name.localeCompare(a.name));
}

export interface ApprovalScope {
  /** Nodes whose client CSRs may also be approved: all during installation, one during `lab heal`. */
  clientsOf: readonly string[];
}

/**
 * Approves pending CSRs once, like OpenShift's machine-approver: serving CSRs that a node submits for itself. Client
 * CSRs are approved only for the specified nodes, because machine-approver never lets an existing node bootstrap
 * again, and the lab must reproduce that.
 */
export async function approvePending(api: Api, scope: ApprovalScope): Promise<string[]> {
  const approved: string[] = [];
  const newest = new Map<string, string>();
  for (const csr of await listCsrs(api)) {
    // The kubelet waits only for its newest CSR. Timestamps have whole seconds, so after a restart two can be newest.
    const kind = `${csr.signerName} ${csr.node}`;
    if (!newest.has(kind)) newest.set(kind, csr.createdAt);
    if (csr.createdAt !== newest.get(kind) || !csr.pending || !mayApprove(csr, scope)) continue;
    await approve(api, csr);
    approved.push(csr.name);
  }
  return approved;
}

/** Approves a CSR unconditionally. */
export async function approve(api: Api, { object }: Csr): Promise<void> {
  const condition = {
    type: 'Approved',
    status: 'True',
    reason: 'LabApprove',
    message: "Approved by the lab's stand-in approver.",
  };
  const conditions = [...(object.status?.conditions ?? []), condition];
  const path = `${CSRS}/${object.metadata.name}/approval`;
  await api.send('PUT', path, { ...object, status: { ...object.status, conditions } });
}

function mayApprove(csr: Csr, { clientsOf }: ApprovalScope): boolean {
  const { node } = csr;
  if (node === undefined || ![...MASTERS, WORKER, ...clientsOf].includes(node)) return false;
  if (csr.signerName === SERVING_SIGNER) return csr.requester === `system:node:${node}`;
  return csr.signerName === CLIENT_SIGNER && csr.requester === BOOTSTRAPPER_USER && clientsOf.includes(node);
}

function readCsr(object: CsrObject): Csr {
  const conditions = object.status?.conditions ?? [];
  return {
    name: object.metadata.name,
    uid: object.metadata.uid,
    createdAt: object.metadata.creationTimestamp,
    signerName: object.spec.signerName,
    requester: object.spec.username,
    node: nodeOf(object.spec.request),
    pending: conditions.length === 0,
    issued: Boolean(object.status?.certificate),
    object,
  };
}

function nodeOf(request: string): string | undefined {
  try {
    const pem = Buffer.from(request, 'base64').toString('utf8');
    const { subjectName } = new Pkcs10CertificateRequest(pem);
    const [organization, ...otherOrganizations] = subjectName.getField('O');
    const [commonName, ...otherNames] = subjectName.getField('CN');
    if (organization !== 'system:nodes' || otherOrganizations.length + otherNames.length > 0)
      return undefined;
    return /^system:node:([a-z0-9.-]+)$/.exec(commonName ?? '')?.[1];
  } catch {
    return undefined;
  }
}
