import { mastersGroup } from '../../cluster/kubelet/identity.ts';
import { bootstrapPath, isRemovable, kubeconfigPath } from '../../cluster/kubelet/names.ts';
import type { StepText } from '../../run/step.ts';
import { type KubeletCase, rungOf, withdrawsAdmin } from '../plan/case.ts';
import { meansOf } from '../rungs/rung.ts';
import { type KubeletStage, type KubeletStep, pinned } from '../stage.ts';
import { restoreBackup, runOn } from './backup.ts';
import { foundBootstrap } from './bootstrap.ts';

/** Steps that give a kubelet temporary cluster-admin when nothing safer applies, and remove it. */

const warning = `${mastersGroup}, which bypasses authorization and can read every Secret and modify every object in the cluster`;

/** The admin credential is not backed up, because any copy grants cluster-admin. The platform keeps the original. */
export const withdrawAdmin: KubeletStep = {
  id: 'withdraw-admin',
  title: 'Remove cluster-admin from the kubelet',
  needed: withdrawsAdmin,
  text: ({ node, kubelet }) => ({
    sentence: `Remove cluster-admin from the kubelet's credential files on ${node}`,
    changes: kubelet.adminCredentials
      .filter((path) => isRemovable(path) && path !== bootstrapPath)
      .map((what) => ({
        what,
        from: `contains a ${mastersGroup} certificate`,
        to: what === kubeconfigPath ? 'removed; the kubelet regenerates it' : 'removed',
      })),
    risk: 'irreversible',
    proof: `immediately before, the API server accepts the kubelet's remaining credential from the node; afterwards, no ${mastersGroup} certificate remains at these paths`,
    pointOfNoReturn: true,
  }),
  script: 'withdraw-admin.sh',
  act: (stage) =>
    stage.beyondReturn(() =>
      stage.do.withdrawAdmin({
        ...runOn(stage),
        means: pinned(meansOf(stage.plan.pins.rung ?? 'R2b')),
      }),
    ),
};

export const adminBootstrap: KubeletStep = {
  id: 'admin-bootstrap',
  title: 'Bootstrap the kubelet as cluster-admin',
  needed: (found) => rungOf(found) === 'R4a',
  text: (found) => ({
    ...loan(
      found,
      bootstrapPath,
      foundBootstrap(found.pins.bootstrapSha256),
      'until the long-lived bootstrap kubeconfig is installed',
    ),
    sentence: `Bootstrap the kubelet as cluster-admin on ${found.node} (BREAK-GLASS): it requests its certificate as ${warning}`,
    undo: 'the bootstrap kubeconfig is restored from the backup',
  }),
  script: 'install-admin.sh',
  act: (stage) => lend(stage, 'bootstrap'),
  undo: restoreBackup,
};

export const adminKubeconfig: KubeletStep = {
  id: 'admin-kubeconfig',
  title: 'Run the kubelet as cluster-admin',
  needed: (found) => rungOf(found) === 'R4b',
  text: (found) => ({
    ...loan(
      found,
      kubeconfigPath,
      'current file',
      'until certificates can be signed and the credentials are finalized',
    ),
    sentence: `Run the kubelet as cluster-admin on ${found.node} (BREAK-GLASS): it authenticates as ${warning}`,
    undo: 'the kubeconfig is restored from the backup',
  }),
  script: 'install-admin.sh',
  act: (stage) => lend(stage, 'kubeconfig'),
  undo: restoreBackup,
};

function loan(
  { pins: { admin } }: KubeletCase,
  what: string,
  from: string,
  until: string,
): Pick<StepText, 'changes' | 'risk' | 'proof'> {
  const to = `a copy of ${admin?.path ?? ''} (SHA-256 ${admin?.sha256 ?? ''}), made on the node, ${until}`;
  return {
    changes: [{ what, from, to }],
    risk: 'break-glass',
    proof: 'the API server accepts the kubeconfig from the node',
  };
}

async function lend(stage: KubeletStage, place: 'bootstrap' | 'kubeconfig') {
  await stage.proveOthersWell('lending');
  const { admin, bootstrapSha256 } = stage.plan.pins;
  return await stage.do.lendAdmin({
    ...runOn(stage),
    admin: pinned(admin),
    place,
    expectedBootstrapSha256: bootstrapSha256,
  });
}
