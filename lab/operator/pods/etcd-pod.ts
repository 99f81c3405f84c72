import { type ControlPlaneImages, IDLE, variableOf } from '../../cluster/static-pods/pod.ts';
import type { Profile } from '../rules/profiles.ts';
import type { Master } from '../rules/types.ts';

const CERTS = '/etc/kubernetes/static-pod-certs';
const BUNDLE = `${CERTS}/configmaps/etcd-all-bundles/server-ca-bundle.crt`;
const SECRETS = `${CERTS}/secrets/etcd-all-certs`;
const SCRIPTS = `${CERTS}/configmaps/etcd-scripts`;

/** Paths on the node; the name of the resource directory ends with the revision. */
const VOLUMES = {
  'static-pod-dir': '/etc/kubernetes/manifests',
  'resource-dir': '/etc/kubernetes/static-pod-resources/etcd-pod-REVISION',
  'cert-dir': '/etc/kubernetes/static-pod-resources/etcd-certs',
  'data-dir': '/var/lib/etcd',
};

const MOUNTS = {
  static: { mountPath: '/etc/kubernetes/manifests', name: 'static-pod-dir' },
  resources: { mountPath: '/etc/kubernetes/static-pod-resources', name: 'resource-dir' },
  certs: { mountPath: CERTS, name: 'cert-dir' },
  data: { mountPath: '/var/lib/etcd', name: 'data-dir' },
};

/** Port of etcd-readyz, which serves the kubelet's and the guard pod's probes for the member. */
const READYZ_PORT = 9980;

export interface EtcdPodInput {
  masters: readonly Master[];
  /** Addresses of `etcd-endpoints`. */
  endpoints: readonly string[];
  images: ControlPlaneImages;
  profile: Profile;
}

/**
 * The etcd static pod template in the ConfigMap `etcd-pod`. The installer replaces NODE_NAME, NODE_ENVVAR_NAME and
 * REVISION. Container names, variables and paths match OpenShift, but the pod runs the lab's etcd.
 */
export function etcdPodTemplate({ masters, endpoints, images, profile }: EtcdPodInput): object {
  const env = environment(masters, endpoints, images);
  const version = { name: 'ETCD_STATIC_POD_VERSION', value: 'REVISION' };
  const common = {
    image: images.etcdImage,
    imagePullPolicy: 'IfNotPresent',
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  const container = (name: string, more: object) => ({ name, ...common, env: [...env, version], ...more });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'etcd',
      namespace: 'openshift-etcd',
      annotations: {
        'kubectl.kubernetes.io/default-container': 'etcd',
        'target.workload.openshift.io/management': '{"effect": "PreferredDuringScheduling"}',
      },
      labels: { app: 'etcd', 'k8s-app': 'etcd', etcd: 'true', revision: 'REVISION' },
    },
    spec: {
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      terminationGracePeriodSeconds: 30,
      tolerations: [{ operator: 'Exists' }],
      initContainers: [
        { name: 'setup', ...common, command: ['/bin/true'] },
        { name: 'etcd-ensure-env-vars', ...common, ...ensureEnvironment(env, profile) },
        { name: 'etcd-resources-copy', ...common, command: ['/bin/true'] },
      ],
      containers: [
        container('etcdctl', {
          command: IDLE,
          securityContext: { readOnlyRootFilesystem: true },
          volumeMounts: [...Object.values(MOUNTS), { mountPath: '/tmp', name: 'tmp-dir' }],
        }),
        container('etcd', etcd()),
        container('etcd-metrics', { command: IDLE }),
        container('etcd-readyz', readyz()),
        container('etcd-rev', {
          command: ['/bin/sh', `${SCRIPTS}/etcd-rev.sh`],
          volumeMounts: [MOUNTS.certs, MOUNTS.data],
        }),
      ],
      volumes: [
        ...Object.entries(VOLUMES).map(([name, path]) => ({ name, hostPath: { path } })),
        { name: 'tmp-dir', emptyDir: {} },
      ],
    },
  };
}

function etcd(): object {
  return {
    command: ['/bin/sh', `${SCRIPTS}/etcd-start.sh`, 'NODE_NAME', '$(NODE_NODE_ENVVAR_NAME_ETCD_URL_HOST)'],
    args: flags(),
    ports: [
      { containerPort: 2379, name: 'etcd' },
      { containerPort: 2380, name: 'etcd-peer' },
    ],
    // Local reads, as in the real pod: a ready pod does not imply quorum.
    startupProbe: { ...readyzProbe('readyz'), periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 180 },
    livenessProbe: { ...readyzProbe('healthz'), periodSeconds: 5, timeoutSeconds: 30, failureThreshold: 20 },
    readinessProbe: { ...readyzProbe('readyz'), periodSeconds: 1, timeoutSeconds: 30, failureThreshold: 3 },
    resources: { requests: { cpu: '50m', memory: '100Mi' } },
    volumeMounts: Object.values(MOUNTS),
  };
}

function readyzProbe(path: string): object {
  return { httpGet: { host: '127.0.0.1', port: READYZ_PORT, path, scheme: 'HTTPS' } };
}

function readyz(): object {
  return {
    command: ['/usr/bin/etcd-readyz'],
    args: [
      `--serving-cert-file=${SECRETS}/etcd-serving-NODE_NAME.crt`,
      `--serving-key-file=${SECRETS}/etcd-serving-NODE_NAME.key`,
    ],
    ports: [{ containerPort: READYZ_PORT, name: 'readyz' }],
    resources: { requests: { cpu: '10m', memory: '10Mi' } },
    volumeMounts: [MOUNTS.certs],
  };
}

function flags(): string[] {
  return [
    '--logger=zap',
    '--log-level=info',
    '--snapshot-count=10000',
    '--initial-advertise-peer-urls=https://$(NODE_NODE_ENVVAR_NAME_IP):2380',
    `--cert-file=${SECRETS}/etcd-serving-NODE_NAME.crt`,
    `--key-file=${SECRETS}/etcd-serving-NODE_NAME.key`,
    `--trusted-ca-file=${BUNDLE}`,
    '--client-cert-auth=true',
    `--peer-cert-file=${SECRETS}/etcd-peer-NODE_NAME.crt`,
    `--peer-key-file=${SECRETS}/etcd-peer-NODE_NAME.key`,
    `--peer-trusted-ca-file=${BUNDLE}`,
    '--peer-client-cert-auth=true',
    '--advertise-client-urls=https://$(NODE_NODE_ENVVAR_NAME_IP):2379',
    '--listen-client-urls=https://0.0.0.0:2379',
    '--listen-peer-urls=https://0.0.0.0:2380',
    '--listen-metrics-urls=http://127.0.0.1:9978',
    '--strict-reconfig-check=true',
  ];
}

/** For every container on every master. */
function environment(
  masters: readonly Master[],
  endpoints: readonly string[],
  images: ControlPlaneImages,
): { name: string; value: string }[] {
  const all = endpoints
    .toSorted()
    .map((address) => `https://${address}:2379`)
    .join(',');
  const values: Record<string, string> = {
    ALL_ETCD_ENDPOINTS: all,
    ETCDCTL_API: '3',
    ETCDCTL_CACERT: BUNDLE,
    ETCDCTL_CERT: `${SECRETS}/etcd-peer-NODE_NAME.crt`,
    ETCDCTL_ENDPOINTS: all,
    ETCDCTL_KEY: `${SECRETS}/etcd-peer-NODE_NAME.key`,
    ETCD_DATA_DIR: '/var/lib/etcd',
    ETCD_ELECTION_TIMEOUT: '2500',
    ETCD_HEARTBEAT_INTERVAL: '250',
    ETCD_IMAGE: images.etcdImage,
    ETCD_INITIAL_CLUSTER_STATE: 'existing',
    ETCD_MAX_LEARNERS: '3',
    ETCD_QUOTA_BACKEND_BYTES: '8589934592',
  };
  for (const { name, address } of masters) {
    values[`NODE_${variableOf(name)}_ETCD_NAME`] = name;
    values[`NODE_${variableOf(name)}_ETCD_URL_HOST`] = address;
    values[`NODE_${variableOf(name)}_IP`] = address;
  }
  return Object.entries(values).map(([name, value]) => ({ name, value }));
}

/** Fails if the node's address differs from the pod's. No operator condition reports this. */
function ensureEnvironment(env: object[], { ensureEnv }: Profile): object {
  const check = (what: string, label: string) => {
    const refusal =
      ensureEnv === 'shell'
        ? `echo "Expected ${label} to be $NODE_IP got $${own(what)}" >&2`
        : `text="expected ${own(what)} to be $NODE_IP, got $${own(what)}"; printf 'Error: %s\\n%s\\n' "$text" "$text" >&2`;
    return `[ "$${own(what)}" = "$NODE_IP" ] || { ${refusal}; exit 1; }`;
  };
  return {
    command: ['/bin/sh', '-c'],
    args: [[check('IP', 'node IP'), check('ETCD_URL_HOST', 'etcd url host')].join('\n')],
    env: [...env, { name: 'NODE_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
  };
}

/** The node's own variable, before the installer inserts the node's name. */
function own(what: string): string {
  return `NODE_NODE_ENVVAR_NAME_${what}`;
}
