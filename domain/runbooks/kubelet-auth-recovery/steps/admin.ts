import { adminGroupsOf, mastersGroup } from '../../../cluster/kubelet/identity.ts';
import { bootstrapPath, kubeconfigPath } from '../../../cluster/kubelet/names.ts';
import type { StepText } from '../../../run/step.ts';
import { adminFilesToRemove, type KubeletPlanInput, type KubeletStep, removesAdmin } from '../plan/input.ts';
import { strategyOf } from '../strategies/strategy.ts';
import { describeBootstrap } from './bootstrap.ts';

/** Steps that give a kubelet temporary cluster-admin when nothing safer applies, and remove it. */

const adminWarning = `${mastersGroup}, which bypasses authorization and can read every Secret and modify every object in the cluster`;

/** The admin credential is not backed up, because any copy grants cluster-admin. The platform keeps the original. */
export const withdrawAdmin: KubeletStep = {
  id: 'withdraw-admin',
  title: 'Remove cluster-admin from the kubelet',
  when: removesAdmin,
  text: (input) => ({
    sentence: `Remove cluster-admin from the kubelet's credential files on ${input.node}`,
    changes: adminFilesToRemove(input).map((what) => ({
      what,
      from: `contains a ${adminGroupsOf(input.pins)} certificate`,
      to: what === kubeconfigPath ? 'removed; the kubelet regenerates it' : 'removed',
    })),
    risk: 'irreversible',
    proof: `immediately before, the API server accepts the kubelet's remaining credential from the node; afterwards, no ${adminGroupsOf(input.pins)} certificate remains at these paths`,
    ...(strategyOf(input.pins) === 'signWithLocalCa' ? {} : { pointOfNoReturn: true }),
  }),
  script: 'withdraw-admin.sh',
};

export const adminBootstrap: KubeletStep = {
  id: 'admin-bootstrap',
  title: 'Bootstrap the kubelet as cluster-admin',
  text: (input) => ({
    ...temporaryAdminText(
      input,
      bootstrapPath,
      describeBootstrap(input.pins.bootstrapSha256),
      'until the long-lived bootstrap kubeconfig is installed',
    ),
    sentence: `Bootstrap the kubelet as cluster-admin on ${input.node} (BREAK-GLASS): it requests its certificate as ${adminWarning}`,
    undo: 'the bootstrap kubeconfig is restored from the backup',
  }),
  script: 'install-admin.sh',
};

export const adminKubeconfig: KubeletStep = {
  id: 'admin-kubeconfig',
  title: 'Run the kubelet as cluster-admin',
  text: (input) => ({
    ...temporaryAdminText(
      input,
      kubeconfigPath,
      'current file',
      'until certificates can be signed and the credentials are finalized',
    ),
    sentence: `Run the kubelet as cluster-admin on ${input.node} (BREAK-GLASS): it authenticates as ${adminWarning}`,
    undo: 'the kubeconfig is restored from the backup',
  }),
  script: 'install-admin.sh',
};

function temporaryAdminText(
  { pins: { admin } }: KubeletPlanInput,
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
