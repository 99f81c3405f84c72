import { backupDirectory, clientSigner, manualCsrName, pathsOf } from '../../../cluster/kubelet/names.ts';
import { runRefOf } from '../../../run/activities.ts';
import { type KubeletContext, type KubeletStep, requiredParameter } from '../context.ts';
import { restoreBackup } from './backup.ts';

/** Steps that relink an existing certificate (R1), or request one for a new key generated on the node (R3). */

/**
 * Kubernetes deletes a pending CSR after a day, and any other after an hour. A step may be blocked for longer, so a
 * retry resubmits the CSR if it is gone.
 */
const retryFromSubmit = { from: ['file-request'], patch: 'request-filed-again' } as const;

const csrAdvice: KubeletStep['advice'] = ({ target, pins }, errorType) =>
  errorType === 'CsrDenied'
    ? `The CSR was denied or failed. Find out why, then delete it (kubectl delete csr ${manualCsrName(pins.runId, target)}) or wait an hour for Kubernetes to delete it. Then retry to resubmit the same CSR.`
    : 'Fix the reported error, then retry. If Kubernetes has deleted the CSR in the meantime (it does after an hour), the CSR is resubmitted.';

const noRollbackNeeded =
  "not needed: the certificate is the node's own, and the kubelet reads the symlink only at startup";

export const relink: KubeletStep = {
  id: 'relink',
  title: 'Relink the valid certificate',
  text: ({ node, kubelet, pins }) => ({
    sentence: `Relink the valid certificate that is still on ${node}`,
    changes: {
      what: pathsOf(kubelet).clientCertificate,
      from: 'current state',
      to: `a symlink to ${pins.kept?.path ?? ''} (SHA-256 ${pins.kept?.sha256 ?? ''}); any existing file is moved to ${backupDirectory(pins.runId)}`,
    },
    undo: noRollbackNeeded,
    proof:
      'from the node, the API server authenticates the certificate as the node; the symlink points to it',
  }),
  script: 'relink-certificate.sh',
  run: (context) =>
    context.activities.relinkCertificate({
      ...runRefOf(context.plan),
      kept: requiredParameter(context.plan.pins.kept),
    }),
};

export const generateKey: KubeletStep = {
  id: 'make-key',
  title: 'Generate a private key',
  text: ({ node, pins }) => ({
    sentence: `Generate a private key on ${node}; the key never leaves the node`,
    changes: {
      what: `${backupDirectory(pins.runId)}/own`,
      from: 'absent',
      to: 'a private key, mode 0600, and a CSR signed with it',
    },
    undo: 'the key is removed from the node',
    proof: 'the CSR contains the matching public key',
  }),
  script: 'make-kubelet-key.sh',
  run: async (context) => {
    const report = await context.activities.makeKubeletKey(runRefOf(context.plan));
    context.memory.own.publicKeySha256 = report.publicKeySha256;
    return report;
  },
  rollback: restoreBackup,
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
  run: async (context) => {
    const report = await context.activities.fileKubeletRequest(manualCsrInput(context));
    context.memory.own.uid = report.uid;
    return report;
  },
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
  run: (context) => context.activities.approveOwnRequest(manualCsrInput(context), fewerRetries),
  retryFrom: retryFromSubmit,
  advice: csrAdvice,
};

export const installCertificate: KubeletStep = {
  id: 'install-certificate',
  title: 'Install the certificate',
  text: ({ node, kubelet, pins }) => ({
    sentence: `Install the certificate and its key for the kubelet on ${node}`,
    changes: {
      what: pathsOf(kubelet).clientCertificate,
      from: 'current state',
      to: `a symlink to a new file with the certificate and its key; any existing file is moved to ${backupDirectory(pins.runId)}`,
    },
    undo: noRollbackNeeded,
    proof:
      'from the node, the API server authenticates the certificate as the node; the symlink points to it and to the key generated there',
  }),
  script: 'install-certificate.sh',
  run: (context) => context.activities.installKubeletCertificate(manualCsrInput(context)),
  retryFrom: retryFromSubmit,
  advice: csrAdvice,
};

/** Each attempt already waits 30 seconds, so the default of ten attempts would report a failure too late. */
export const fewerRetries = { retry: { maximumAttempts: 4 } };

function manualCsrInput(context: KubeletContext) {
  return { ...runRefOf(context.plan), csr: context.plan.pins.csr, ...context.memory.own };
}
