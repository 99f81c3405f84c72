import type { Platform } from '../../../domain/platform/platform.ts';
import { poll } from '../../../lib/wait.ts';
import { failure } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';
import type { Kubernetes } from '../api/kubernetes.ts';
import type { ObjectList, PodObject } from '../objects/objects.ts';
import { orUndefined } from '../objects/reads.ts';

/** Reserved for these pods: exec permission here is root on every master (see deploy/rbac/pod-lane/). */
export const nodePodNamespace = 'control-plane-recovery-nodes';
export const nodePodContainer = 'shell';
const nodeLabel = 'control-plane-recovery/node';
const managedBy = 'app.kubernetes.io/managed-by';

/** The shortest lifetime, which lets several scripts share a pod. */
export const POD_LIFE_S = 900;
const START_MS = 20_000;
const POLL_MS = 300;
/** This long after its deadline, a pod is removed even if its kubelet has not stopped it. */
const OVERDUE_MS = 60_000;

const podsPath = `/api/v1/namespaces/${nodePodNamespace}/pods`;

interface PodRequest {
  name: string;
  node: string;
  image: string;
  /** The kubelet stops the pod after this time, even if this worker is gone. */
  lifeSeconds: number;
}

interface NodePod extends PodObject {
  spec?: {
    nodeName?: string;
    activeDeadlineSeconds?: number;
    containers?: { name?: string; image?: string }[];
  };
  status?: PodObject['status'] & { reason?: string; message?: string };
}

/**
 * Creates a privileged pod and waits until it is running. The pod spec contains no secrets or scripts; those are sent
 * on stdin. Throws `NodeUnreachable` if the kubelet does not start the pod. After any error the caller must remove the
 * pod, because it may exist even if the response was lost.
 */
export async function startNodePod(api: Kubernetes, pod: PodRequest, signal: AbortSignal): Promise<void> {
  await api.post(podsPath, podFor(pod));
  const { status } = await poll(() => api.get<NodePod>(`${podsPath}/${pod.name}`), {
    until: (found) => found.status?.phase === 'Running' || found.status?.phase === 'Failed',
    timeoutMs: START_MS,
    everyMs: POLL_MS,
    signal,
  });
  if (status?.phase === 'Running') return;
  const why = `the pod did not start within ${START_MS / 1000} s: ${describe(status)}`;
  throw failure('NodeUnreachable', `${pod.node}: ${why}`);
}

/** Only the container's state says that the image is missing or has no shell. */
function describe({
  phase = 'no phase',
  reason,
  message,
  containerStatuses = [],
}: NodePod['status'] = {}): string {
  const { waiting, terminated } = containerStatuses[0]?.state ?? {};
  const container = terminated ?? waiting;
  return redact(
    [phase, reason, message, container?.reason, container?.message].filter(Boolean).join(' '),
    400,
  );
}

export async function removeNodePod(api: Kubernetes, name: string): Promise<void> {
  await orUndefined(api.delete(`${podsPath}/${name}`, { gracePeriodSeconds: 0 }));
}

/** Removes pods that killed workers left on this master. A pod that is still running may belong to another worker. */
export async function removeStalePods(api: Kubernetes, node: string, now: number): Promise<void> {
  const query = { labelSelector: `${managedBy}=control-plane-recovery,${nodeLabel}=${node}`, limit: '100' };
  const { items = [] } = await api.get<ObjectList<NodePod>>(podsPath, query);
  for (const pod of items)
    if (pod.metadata?.name !== undefined && isStale(pod, now)) await removeNodePod(api, pod.metadata.name);
}

function isStale({ metadata, spec, status }: NodePod, now: number): boolean {
  const age = now - Date.parse(metadata?.creationTimestamp ?? '');
  const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed';
  return hasEnded || age > (spec?.activeDeadlineSeconds ?? POD_LIFE_S) * 1000 + OVERDUE_MS;
}

const pinned = /@sha256:[0-9a-f]{64}$/;

/**
 * The etcd pod's image, preferably from this master. It is part of the cluster's release, is pinned by digest and needs
 * no pull. Throws `PreconditionFailed` if there is none.
 */
export async function readPinnedImage(
  api: Kubernetes,
  node: string,
  { title, layout }: Platform,
): Promise<string> {
  if (!layout.etcdImageHasShell) {
    const why = `\`nodeAccess: pod\` needs an image with a shell, and the etcd image of ${title} has none`;
    throw failure(
      'PreconditionFailed',
      `${why}: set nodePod.image in the inventory to one with sh, sleep and chroot`,
    );
  }
  const path = `/api/v1/namespaces/${layout.etcdNamespace}/pods`;
  const { items = [] } = await api.get<ObjectList<NodePod>>(path, {
    labelSelector: layout.etcdSelector,
    limit: '100',
  });
  const own = items.toSorted((one, other) => rank(one, node) - rank(other, node));
  const images = own.flatMap(
    ({ spec }) => spec?.containers?.find(({ name }) => name === 'etcd')?.image ?? [],
  );
  const image = images.find((one) => pinned.test(one));
  if (image !== undefined) return image;
  throw failure(
    'PreconditionFailed',
    'no etcd pod has an image pinned by digest: set nodePod.image in the inventory',
  );
}

function rank({ spec }: NodePod, node: string): number {
  return spec?.nodeName === node ? 0 : 1;
}

function podFor({ name, node, image, lifeSeconds }: PodRequest): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: nodePodNamespace,
      labels: { [managedBy]: 'control-plane-recovery', [nodeLabel]: node },
    },
    spec: {
      // The scheduler or the pod network may be broken, so this pod depends on neither.
      nodeName: node,
      hostNetwork: true,
      hostPID: true,
      restartPolicy: 'Never',
      activeDeadlineSeconds: lifeSeconds,
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      tolerations: [{ operator: 'Exists' }],
      containers: [
        {
          name: nodePodContainer,
          image,
          imagePullPolicy: 'IfNotPresent',
          command: ['/bin/sh', '-c', `exec sleep ${lifeSeconds}`],
          securityContext: { privileged: true, runAsUser: 0 },
          resources: { requests: { cpu: '10m', memory: '16Mi' } },
          volumeMounts: [{ name: 'host', mountPath: '/host' }],
        },
      ],
      volumes: [{ name: 'host', hostPath: { path: '/', type: 'Directory' } }],
    },
  };
}
