import { RESOURCES } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { ClusterOperator } from '../../operator/controllers/status.ts';
import { revisionDirectory, type Revisions } from '../../platform/installer.ts';
import { CLUSTER_OPERATORS } from '../../platform/objects/cluster.ts';
import { collection } from '../../platform/objects/object.ts';
import { on } from '../shared/node-health.ts';
import { platformState } from '../shared/platform-state.ts';

const OPERAND = 'kube-apiserver';
const OPERATOR = `${collection('KubeAPIServer')}/cluster`;
/** Up to three API servers restart, and the ClusterOperator is Degraded only after two minutes. */
const ROLLOUT_MS = 10 * 60_000;

/** The fault affects only one revision, so a retry fails again, but a new revision is installed. */
export const installerStuck = platformState({
  name: 'installer-stuck',
  sentence:
    'A file is in the place of the directory for a new API server revision, so its installer keeps failing.',
  symptom:
    'kubeapiservers/cluster reports NodeInstallerDegraded, and the ClusterOperator follows. The API server keeps running.',
  heal: 'Delete the file, and wait until every master has the latest revision.',
  async to(lab, node, { progress, signal }) {
    const { latestAvailableRevision: latest, nodeStatuses } = await revisionsOf(lab);
    if (nodeStatuses.every(({ currentRevision }) => currentRevision === latest)) {
      await on(lab, node, 'touch', revisionDirectory(OPERAND, latest + 1));
      await lab.api.send('PATCH', OPERATOR, {
        spec: { forceRedeploymentReason: `lab, revision ${latest + 1}` },
      });
    }
    const isReported = async () =>
      (await degradedMessage(lab)).includes('NodeInstallerDegraded') || 'it has not yet';
    const text = `ClusterOperator ${OPERAND} reports the failing installer`;
    await showWaiting(progress, text, isReported, { withinMs: ROLLOUT_MS, signal });
  },
  async back(lab, node, { progress, signal }) {
    await on(
      lab,
      node,
      'find',
      RESOURCES,
      '-maxdepth',
      '1',
      '-type',
      'f',
      '-name',
      `${OPERAND}-pod-*`,
      '-delete',
    );
    const isInstalled = async () => {
      const { latestAvailableRevision: latest, nodeStatuses } = await revisionsOf(lab);
      const behind = nodeStatuses.find(({ currentRevision }) => currentRevision !== latest);
      if (behind) return `${behind.nodeName} is at revision ${behind.currentRevision} of ${latest}`;
      return (await degradedMessage(lab)) === '' || 'the ClusterOperator is still Degraded';
    };
    await showWaiting(progress, 'every master has the latest revision', isInstalled, {
      withinMs: ROLLOUT_MS,
      signal,
    });
  },
});

export async function revisionsOf({ api }: Lab): Promise<Revisions> {
  return (await api.get<{ status: Revisions }>(OPERATOR)).status;
}

/** Empty unless the ClusterOperator is Degraded. */
async function degradedMessage({ api }: Lab): Promise<string> {
  const { status } = await api.get<ClusterOperator>(`${CLUSTER_OPERATORS}/${OPERAND}`);
  return status?.conditions?.find((one) => one.type === 'Degraded' && one.status === 'True')?.message ?? '';
}
