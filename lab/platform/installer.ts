import { parse, stringify } from 'yaml';
import { listOf } from '../cluster/api/client.ts';
import { MIRROR } from '../cluster/api/health.ts';
import { isReady, type PodObject } from '../cluster/api/objects.ts';
import { MANIFESTS, RESOURCES } from '../cluster/node-files/paths.ts';
import type { Lab } from '../handle.ts';
import { seconds } from '../operator/rules/conditions.ts';
import { type ReportedCondition, verdict } from '../operator/rules/types.ts';

/** Stands in for library-go's installer controller and its installer pods. The pods' work is done on the node directly. */

export interface NodeStatus {
  nodeName: string;
  currentRevision: number;
  targetRevision?: number;
  lastFailedRevision?: number;
  lastFailedCount?: number;
  lastFailedReason?: string;
  lastFailedTime?: string;
  lastFailedRevisionErrors?: string[];
}

export interface Revisions {
  latestAvailableRevision: number;
  nodeStatuses: NodeStatus[];
}

/** The state of a revision on a node after one attempt to install it. */
export type Installation = { state: 'starting' | 'ready' } | { state: 'failed'; error: string };

/** The real delay starts at this value, and grows to ten minutes. */
const RETRY_MS = 10_000;

/**
 * Advances the rollout by one transition, on one node. A node keeps its turn until its pod is ready, and a newer
 * revision replaces its target without a delay.
 */
export async function advanceRollout(
  { latestAvailableRevision: latest, nodeStatuses }: Revisions,
  install: (node: NodeStatus, revision: number) => Promise<Installation>,
  now: Date,
): Promise<NodeStatus[]> {
  const node =
    nodeStatuses.find(({ targetRevision }) => targetRevision) ??
    nodeStatuses.find(({ currentRevision }) => currentRevision < latest);
  if (!node) return nodeStatuses;
  const changed = (change: Partial<NodeStatus>) =>
    nodeStatuses.with(nodeStatuses.indexOf(node), { ...node, ...change });
  if (node.targetRevision !== latest) return changed({ targetRevision: latest });
  const failures = node.lastFailedRevision === latest ? (node.lastFailedCount ?? 0) : 0;
  if (failures > 0 && now.getTime() - Date.parse(node.lastFailedTime ?? '') < RETRY_MS) return nodeStatuses;
  const result = await install(node, latest);
  if (result.state === 'ready') return changed({ currentRevision: latest, targetRevision: 0 });
  if (result.state !== 'failed') return nodeStatuses;
  return changed({
    lastFailedRevision: latest,
    lastFailedCount: failures + 1,
    lastFailedReason: 'InstallerFailed',
    lastFailedTime: seconds(now),
    lastFailedRevisionErrors: [`installer: ${result.error}`],
  });
}

export function installerConditions({
  latestAvailableRevision: latest,
  nodeStatuses,
}: Revisions): ReportedCondition[] {
  const done = nodeStatuses.filter(({ currentRevision }) => currentRevision === latest).length;
  const progress = `${done} nodes are at revision ${latest}`;
  const failing = nodeStatuses.find(
    (node) => node.targetRevision && node.targetRevision === node.lastFailedRevision,
  );
  const errors = failing?.lastFailedRevisionErrors?.join('\n');
  return [
    done === nodeStatuses.length
      ? verdict('NodeInstallerProgressing', 'False', 'AllNodesAtLatestRevision', progress)
      : { type: 'NodeInstallerProgressing', status: 'True', message: progress },
    failing
      ? verdict(
          'NodeInstallerDegraded',
          'True',
          'InstallerPodFailed',
          `1 nodes are failing on revision ${failing.targetRevision}:\n${errors}`,
        )
      : { type: 'NodeInstallerDegraded', status: 'False', reason: 'AsExpected' },
  ];
}

/** `operand`: `kube-apiserver`. */
export function revisionDirectory(operand: string, revision: number): string {
  return `${RESOURCES}/${operand}-pod-${revision}`;
}

/** Its arguments are the current directory, the new one, and the manifest's path. The manifest is its input. */
const INSTALL = `set -e
mkdir -p "$2"
cp -a "$1/." "$2"
copy="$2/$(basename "$3")"
cat > "$copy"
chmod 600 "$copy"
cp "$copy" "$2/.manifest"
mv -f "$2/.manifest" "$3"`;

/**
 * Installs the revision unless the node has it. Only the manifest's label changes. The pod keeps reading the files of
 * the first revision, which are never pruned, because those are the files that the lab's faults change.
 */
export async function installRevision(
  lab: Pick<Lab, 'api' | 'sh'>,
  operand: string,
  { nodeName, currentRevision }: NodeStatus,
  revision: number,
): Promise<Installation> {
  const file = `${operand}-pod.yaml`;
  const read = async (directory: string) => {
    const { code, stdout } = await lab.sh(nodeName, ['cat', `${directory}/${file}`]);
    return code === 0 ? stdout : undefined;
  };
  const [current, target] = [
    revisionDirectory(operand, currentRevision),
    revisionDirectory(operand, revision),
  ];
  if ((await read(target)) !== undefined) {
    const pods = await listOf<PodObject>(lab.api, `/api/v1/namespaces/openshift-${operand}/pods`);
    const pod = pods.find(
      ({ metadata, spec }) => spec.nodeName === nodeName && metadata.annotations?.[MIRROR],
    );
    return {
      state: pod?.metadata.labels?.['revision'] === String(revision) && isReady(pod) ? 'ready' : 'starting',
    };
  }
  const manifest = (await read(current)) ?? (await read(MANIFESTS));
  if (manifest === undefined) return { state: 'failed', error: `${nodeName} has no ${file} to copy` };
  const argv = ['sh', '-c', INSTALL, 'installer', current, target, `${MANIFESTS}/${file}`];
  const { code, stderr } = await lab.sh(nodeName, argv, { input: withRevision(manifest, revision) });
  return code === 0 ? { state: 'starting' } : { state: 'failed', error: stderr.trim() };
}

function withRevision(manifest: string, revision: number): string {
  const pod = parse(manifest) as PodObject;
  pod.metadata.labels = { ...pod.metadata.labels, revision: String(revision) };
  return stringify(pod, { lineWidth: 0, aliasDuplicateObjects: false });
}
