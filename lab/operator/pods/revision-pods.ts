import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { variableOf } from '../../cluster/static-pods/pod.ts';
import { installerName } from '../rules/installer.ts';
import { REVISIONED } from '../rules/revisions.ts';
import type { NodeStatus } from '../rules/types.ts';

const SCRIPT = join(import.meta.dirname, 'install.sh');

/** Installed in their current version rather than the revision's, so that rotated certificates reach the node. */
const CURRENT = [
  { kind: 'configmap', name: 'etcd-scripts' },
  { kind: 'configmap', name: 'etcd-all-bundles' },
  { kind: 'secret', name: 'etcd-all-certs' },
] as const;

interface InstallerInput extends Pick<NodeJob, 'image' | 'owner'> {
  status: NodeStatus;
  /** Seconds to sleep before installing. */
  wait: number;
}

/**
 * Writes the node's static pod. The pod bypasses the scheduler, so it stays Pending while the kubelet is down. The real
 * installer reads its objects from the API; here they are mounted.
 */
export function installerPod({ status, image, owner, wait }: InstallerInput): object {
  const { nodeName, targetRevision } = status;
  const revisioned = REVISIONED.map(({ kind, name }) =>
    source(`revisioned-${name}`, kind, `${name}-${targetRevision}`, `/installer/revisioned/${name}`),
  );
  const current = CURRENT.map(({ kind, name }) =>
    source(`current-${name}`, kind, name, `/installer/current/${name}`),
  );
  const sources = [...revisioned, ...current];
  const env = {
    REVISION: String(targetRevision),
    NODE_NAME: nodeName,
    NODE_ENVVAR_NAME: variableOf(nodeName),
    WAIT: String(wait),
  };
  const script = readFileSync(SCRIPT, 'utf8');
  const job = { app: 'installer', name: installerName(status), node: nodeName, revision: targetRevision };
  return nodeJob({ ...job, image, owner, script, env, sources }, { terminationGracePeriodSeconds: 30 });
}

interface PrunerInput extends Pick<NodeJob, 'node' | 'revision' | 'image' | 'owner'> {
  /** Revisions whose files stay on the node. */
  kept: readonly number[];
}

const PRUNE = `cd /etc/kubernetes/static-pod-resources || exit 1
for dir in etcd-pod-*; do
  case " $KEPT " in *" \${dir#etcd-pod-} "*) ;; *) echo "pruning $dir"; rm -rf "$dir" ;; esac
done`;

/** Deletes the files of old revisions from a node. */
export function prunerPod({ kept, ...job }: PrunerInput): object {
  const name = prunerName(job.revision, job.node);
  return nodeJob({ ...job, app: 'pruner', name, script: PRUNE, env: { KEPT: kept.join(' ') } });
}

export function prunerName(revision: number, node: string): string {
  return `revision-pruner-${revision}-${node}`;
}

interface NodeJob {
  app: string;
  name: string;
  node: string;
  revision: number;
  image: string;
  /** UID of `revision-status-N`, which owns the pod. */
  owner: string;
  script: string;
  env: Record<string, string>;
  sources?: ReturnType<typeof source>[];
}

/** A pod that runs a script once, as root, with access to the node's /etc/kubernetes. */
function nodeJob(job: NodeJob, spec: object = {}): object {
  const { app, name, node, revision, image, owner, script, env, sources = [] } = job;
  const ownerReferences = [
    { apiVersion: 'v1', kind: 'ConfigMap', name: `revision-status-${revision}`, uid: owner },
  ];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'openshift-etcd', labels: { app }, ownerReferences },
    spec: {
      ...spec,
      nodeName: node,
      serviceAccountName: 'installer-sa',
      automountServiceAccountToken: false,
      priorityClassName: 'system-node-critical',
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
      securityContext: { runAsUser: 0 },
      containers: [
        {
          name: app,
          image,
          imagePullPolicy: 'IfNotPresent',
          terminationMessagePolicy: 'FallbackToLogsOnError',
          command: ['/bin/sh', '-c', script],
          env: Object.entries(env).map(([key, value]) => ({ name: key, value })),
          resources: { requests: { cpu: '10m', memory: '20M' } },
          volumeMounts: [
            { name: 'kubelet-dir', mountPath: '/etc/kubernetes/' },
            ...sources.map(({ mount }) => mount),
          ],
        },
      ],
      volumes: [
        { name: 'kubelet-dir', hostPath: { path: '/etc/kubernetes/' } },
        ...sources.map(({ volume }) => volume),
      ],
    },
  };
}

function source(volume: string, kind: 'configmap' | 'secret', object: string, mountPath: string) {
  const from = kind === 'secret' ? { secret: { secretName: object } } : { configMap: { name: object } };
  return { volume: { name: volume, ...from }, mount: { name: volume, mountPath, readOnly: true } };
}
