import type { KubeletEvidence, KubeletPaths } from './evidence.ts';

/** Platform names and paths. A wrong path here would overwrite the wrong file on a master. */

export const kubeconfigPath = '/var/lib/kubelet/kubeconfig';
export const clientCertificatePath = '/var/lib/kubelet/pki/kubelet-client-current.pem';
export const bootstrapPath = '/etc/kubernetes/kubeconfig';
const backupRoot = '/var/lib/kubelet-recovery';

/** The paths above are OpenShift's. Other nodes report their own. */
export function pathsOf({ paths }: Pick<KubeletEvidence, 'paths'> = {}): KubeletPaths {
  return (
    paths ?? {
      kubeconfig: kubeconfigPath,
      bootstrap: bootstrapPath,
      clientCertificate: clientCertificatePath,
    }
  );
}

export const bootstrapNamespace = 'openshift-machine-config-operator';
export const bootstrapSecretName = 'node-bootstrapper-token';
export const bootstrapRequester = `system:serviceaccount:${bootstrapNamespace}:node-bootstrapper`;

export const clientSigner = 'kubernetes.io/kube-apiserver-client-kubelet';
/** Signs the kubelet serving certificates that `oc logs` and `oc exec` depend on. */
export const servingSigner = 'kubernetes.io/kubelet-serving';
export const nodesOrganization = 'system:nodes';
/** Key encipherment is optional since Kubernetes 1.22: a kubelet with an elliptic-curve key does not request it. */
const clientUsages = ['digital signature', 'client auth', 'key encipherment'];

/**
 * A run removes admin credentials only from the kubelet's own credential paths. Credentials found elsewhere, and
 * unreadable certificates, need manual review.
 */
export function removableAdminFiles(kubelet: Pick<KubeletEvidence, 'paths' | 'adminCredentials'>): string[] {
  const { kubeconfig, bootstrap, clientCertificate } = pathsOf(kubelet);
  return kubelet.adminCredentials.filter(
    (path) =>
      // Includes a file that was partially written by an install that was killed.
      [kubeconfig, bootstrap].includes(path.replace(/\.cpr-[A-Za-z0-9.-]+$/, '')) ||
      path.replace(/\/kubelet-client-[\w-]+\.pem$/, '/kubelet-client-current.pem') === clientCertificate,
  );
}

/** The subject of a kubelet's own certificate. */
export function nodeCommonName(node: string): string {
  return `system:node:${node}`;
}

export function backupDirectory(runId: string): string {
  return `${backupRoot}/${runId}`;
}

/** The name of the CSR that a run submits. Stable across attempts, so that it is found again after a lost response. */
export function manualCsrName(runId: string, node: string): string {
  return `kar-${runId}-${node}`.toLowerCase();
}

/** The CSR does not exist yet at approval time, so approvers approve these criteria instead. */
export interface CsrPredicate {
  requester: string;
  commonName: string;
  organizations: string[];
  /** The allowed usages. The CSR must also include the two that every kubelet needs. */
  usages: string[];
}

/** Matches only the CSR that the kubelet on `node` submits with its bootstrap credential. */
export function csrPredicate(node: string): CsrPredicate {
  return {
    requester: bootstrapRequester,
    commonName: nodeCommonName(node),
    organizations: [nodesOrganization],
    usages: clientUsages,
  };
}
