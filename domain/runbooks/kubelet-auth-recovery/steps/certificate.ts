import { needsRelinkedKubeconfig } from '../../../cluster/kubelet/certificate.ts';
import { backupDirectory, clientSigner, manualCsrName, pathsOf } from '../../../cluster/kubelet/names.ts';
import type { Change } from '../../../run/plan.ts';
import type { KubeletPlanInput, KubeletStep } from '../plan/input.ts';
import { requiredParameter } from '../plan/parameters.ts';
import { describeBootstrap } from './bootstrap.ts';
import { describeCertificate } from './restart.ts';

/** Steps that relink an existing certificate, request one for a new key, or sign one with the local CA. */

const csrAdvice: KubeletStep['advice'] = ({ target, pins: params }, errorType) =>
  errorType === 'CsrDenied'
    ? `The CSR was denied or failed. Find out why, then delete it (kubectl delete csr ${manualCsrName(params.runId, target)}) or wait an hour for Kubernetes to delete it. Then retry to resubmit the same CSR.`
    : 'Fix the reported error, then retry. If Kubernetes has deleted the CSR in the meantime (it does after an hour), the CSR is resubmitted.';

const noRollbackNeeded =
  "not needed: the certificate is the node's own, and the kubelet reads the symlink only at startup";

export const relink: KubeletStep = {
  id: 'relink',
  title: 'Relink the valid certificate',
  text: ({ node, kubelet, pins: params }) => ({
    sentence: `Relink the valid certificate that is still on ${node}`,
    changes: {
      what: pathsOf(kubelet).clientCertificate,
      from: 'current state',
      to: `a symlink to ${params.kept?.path ?? ''} (SHA-256 ${params.kept?.sha256 ?? ''}); any existing file is moved to ${backupDirectory(params.runId)}`,
    },
    undo: noRollbackNeeded,
    proof:
      'from the node, the API server authenticates the certificate as the node; the symlink points to it',
  }),
  script: 'relink-certificate.sh',
};

export const generateKey: KubeletStep = {
  id: 'make-key',
  title: 'Generate a private key',
  text: ({ node, pins: params }) => ({
    sentence: `Generate a private key on ${node}; the key never leaves the node`,
    changes: {
      what: `${backupDirectory(params.runId)}/own`,
      from: 'absent',
      to: 'a private key, mode 0600, and a CSR signed with it',
    },
    undo: 'the key is removed from the node',
    proof: 'the CSR contains the matching public key',
  }),
  script: 'make-kubelet-key.sh',
};

export const submitCsr: KubeletStep = {
  id: 'file-request',
  title: 'Submit a CSR',
  text: ({ node, pins: { csr, runId } }) => ({
    sentence: `Submit a CSR for ${node}, using the key generated there`,
    changes: {
      what: `CertificateSigningRequest ${manualCsrName(runId, node)} for ${clientSigner}`,
      from: 'absent',
      to: `requester ${csr.requester}, O=${csr.organizations.join('+')}, CN=${csr.commonName}`,
    },
    undo: 'the CSR is left unapproved, and Kubernetes deletes it within a day',
    proof: 'the CSR exists, and its public key matches the key on the node',
  }),
};

export const approveManualCsr: KubeletStep = {
  id: 'approve-request',
  title: 'Approve the CSR',
  text: ({ node, pins: { csr, runId } }) => ({
    sentence: `Approve the CSR that matches the key on ${node}`,
    changes: {
      what: `CertificateSigningRequest ${manualCsrName(runId, node)}: by UID, requester ${csr.requester}, O=${csr.organizations.join('+')}, CN=${csr.commonName}, usages limited to ${csr.usages.join(', ')}, no subject alternative names, public key matching the key on the node`,
      from: 'Pending',
      to: 'Approved and issued by the signer',
    },
    risk: 'irreversible',
    proof: 'the CSR has an issued certificate',
  }),
  advice: csrAdvice,
};

export const installCertificate: KubeletStep = {
  id: 'install-certificate',
  title: 'Install the certificate',
  text: ({ node, kubelet, pins: params }) => ({
    sentence: `Install the certificate and its key for the kubelet on ${node}`,
    changes: {
      what: pathsOf(kubelet).clientCertificate,
      from: 'current state',
      to: `a symlink to a new file with the certificate and its key; any existing file is moved to ${backupDirectory(params.runId)}`,
    },
    undo: noRollbackNeeded,
    proof:
      'from the node, the API server authenticates the certificate as the node; the symlink points to it and to the key generated there',
  }),
  script: 'install-certificate.sh',
  advice: csrAdvice,
};

/**
 * This step is the point of no return, and has the same checks as a restart. A kubelet without a certificate exits
 * every ten seconds, so it starts by itself as soon as it has one.
 */
export const signCertificate: KubeletStep = {
  id: 'sign-certificate',
  title: 'Sign a certificate for the kubelet',
  text: (input) => {
    const { node, kubelet, pins: params } = input;
    const { issuer } = requiredParameter(params.signing);
    return {
      sentence: `Sign a certificate for the kubelet on ${node} with the cluster CA there; no key leaves the node`,
      changes: [
        {
          what: pathsOf(kubelet).clientCertificate,
          from: describeCertificate(kubelet.clientCertificate),
          to: `a symlink to a new key and certificate for O=system:nodes, CN=${params.csr.commonName}, signed by ${issuer.path} (SHA-256 ${issuer.sha256}); any existing file is moved to ${backupDirectory(params.runId)}`,
        },
        ...kubeconfigChange(input),
      ],
      risk: 'irreversible',
      proof: `before it is installed, ${params.server} authenticates the certificate as the node; if that server is waiting for this kubelet to start it, the certificate is verified with its CA`,
      pointOfNoReturn: true,
    };
  },
  script: 'issue-kubelet-certificate.sh',
};

function kubeconfigChange({ kubelet, pins: params }: KubeletPlanInput): Change[] {
  if (!needsRelinkedKubeconfig({ kubelet, observation: params })) return [];
  const { kubeconfig, clientCertificate } = pathsOf(kubelet);
  return [
    {
      what: kubeconfig,
      from: describeBootstrap(requiredParameter(params.signing).kubeconfigSha256),
      to: `references ${clientCertificate}, server ${params.server}, CA SHA-256 ${params.caSha256}`,
    },
  ];
}
