import type { Platform } from '../../../lib/lab-variants.ts';
import { addressOf, type LabSettings, MASTERS } from '../../settings.ts';
import { RESOURCES } from '../node-files/paths.ts';

export interface ControlPlaneImages {
  etcdImage: string;
  hyperkubeImage: string;
  /** Absent for containerd. */
  runtime?: 'cri-o';
}

export interface ManifestInput {
  settings: LabSettings;
  images: ControlPlaneImages;
  platform: Platform;
  /** Default: three. */
  masters?: readonly string[];
}

/** A pod's manifest. */
export type Pod = Record<string, unknown>;

export function etcdEndpoints({ settings, masters = MASTERS }: ManifestInput): string[] {
  return masters.map((node) => `https://${addressOf(settings, node)}:2379`);
}

interface PodParts {
  name: string;
  namespace: string;
  labels: Record<string, string>;
  gracePeriod: number;
  initContainers?: unknown[];
  containers: unknown[];
  /** Volume name to path on the node. */
  volumes: Record<string, string>;
}

/** Adds the fields that all control plane pods share. */
export function controlPlanePod(parts: PodParts): Pod {
  const { name, namespace, labels, gracePeriod, initContainers, containers, volumes } = parts;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      labels: { ...labels, revision: '1' },
      annotations: { 'kubectl.kubernetes.io/default-container': name },
    },
    spec: {
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      terminationGracePeriodSeconds: gracePeriod,
      tolerations: [{ operator: 'Exists' }],
      ...(initContainers ? { initContainers } : {}),
      containers,
      volumes: Object.entries(volumes).map(([volume, path]) => ({ name: volume, hostPath: { path } })),
    },
  };
}

/** The kubelet does not check the server's certificate. */
export function localProbe(scheme: 'HTTP' | 'HTTPS', port: number, path: string): Record<string, unknown> {
  return { httpGet: { host: '127.0.0.1', port, path, scheme } };
}

/** For a container that does nothing until it is stopped. */
export const IDLE = ['/bin/sh', '-c', "trap 'exit 0' TERM INT; while :; do sleep 3600 & wait $!; done"];

export const RESOURCES_MOUNT = { mountPath: RESOURCES, name: 'resources', readOnly: true };

/** A node's name as part of an environment variable. */
export function variableOf(node: string): string {
  return node.replaceAll(/[-.]/g, '_');
}
