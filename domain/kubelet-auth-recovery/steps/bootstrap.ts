import {
  bootstrapNamespace,
  bootstrapPath,
  bootstrapRequester,
  bootstrapSecretName,
} from '../../cluster/kubelet/names.ts';
import {
  graduates,
  graduatesFirst,
  type KubeletCase,
  restarts,
  rungOf,
  withdrawsAdmin,
} from '../plan/case.ts';
import type { KubeletStage, KubeletStep } from '../stage.ts';
import { restoreBackup, runOn } from './backup.ts';

export const bootstrap: KubeletStep = {
  id: 'bootstrap',
  title: 'Install a one-hour bootstrap credential',
  needed: (found) => rungOf(found) === 'R2b',
  text: ({ node, pins }) => ({
    sentence: `Install a one-hour bootstrap credential on ${node}`,
    changes: {
      what: bootstrapPath,
      from: foundBootstrap(pins.bootstrapSha256),
      to: `one-hour token for ${bootstrapRequester}, server ${pins.server}, CA SHA-256 ${pins.caSha256}`,
    },
    undo: 'the bootstrap kubeconfig is restored from the backup',
    proof: 'the API server accepts the new kubeconfig from the node',
  }),
  script: 'install-bootstrap.sh',
  act: (stage) => stage.do.installBootstrapCredential(bootstrapFile(stage)),
  undo: restoreBackup,
};

const graduation: KubeletStep = {
  id: 'graduate',
  title: 'Install a long-lived bootstrap kubeconfig',
  text: (found) => {
    const { node, pins } = found;
    const isBeforeReturn = graduatesFirst(found) || !(restarts(found) || withdrawsAdmin(found));
    return {
      sentence: `Install a long-lived bootstrap kubeconfig on ${node}, so that it can recover automatically next time`,
      changes: {
        what: bootstrapPath,
        from: temporaryForm(found),
        to: `non-expiring token from secret ${bootstrapNamespace}/${bootstrapSecretName}, server ${pins.server}, CA SHA-256 ${pins.caSha256}`,
      },
      undo: isBeforeReturn
        ? 'the bootstrap kubeconfig is restored from the backup'
        : 'not needed: the running kubelet does not read this file',
      proof: 'the API server accepts the new kubeconfig from the node, and its token does not expire',
    };
  },
  script: 'install-bootstrap.sh',
  act: (stage) => stage.do.installDurableBootstrap(bootstrapFile(stage)),
  undo: restoreBackup,
};

export const graduateFirst: KubeletStep = { ...graduation, needed: graduatesFirst };

export const graduate: KubeletStep = {
  ...graduation,
  needed: (found) => graduates(found) && !graduatesFirst(found),
};

export function foundBootstrap(sha256: string): string {
  return sha256 === 'missing' ? 'missing' : `SHA-256 ${sha256}`;
}

function temporaryForm(found: KubeletCase): string {
  const rung = rungOf(found);
  if (rung === 'R2b') return `one-hour token for ${bootstrapRequester}`;
  return rung === 'R4a' ? 'cluster-admin' : foundBootstrap(found.pins.bootstrapSha256);
}

function bootstrapFile(stage: KubeletStage) {
  const { server, caSha256, source, bootstrapSha256 } = stage.plan.pins;
  return {
    ...runOn(stage),
    expectedBootstrapSha256: bootstrapSha256,
    server,
    caSha256,
    ...(source === undefined ? {} : { source }),
  };
}
