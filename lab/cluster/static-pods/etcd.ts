import { addressOf, type LabSettings, MASTERS } from '../../settings.ts';
import {
  ETCD_BOOTSTRAP_MARK,
  ETCD_CA,
  ETCD_CERTS,
  ETCD_POD,
  ETCD_SECRETS,
  etcdCredential,
  RESOURCES,
} from '../node-files/paths.ts';
import {
  controlPlanePod,
  etcdEndpoints,
  IDLE,
  localProbe,
  type ManifestInput,
  type Pod,
  RESOURCES_MOUNT,
  variableOf,
} from './pod.ts';

/** OpenShift's directory for etcd's scripts; here it holds etcd-start.sh. */
export const ETCD_SCRIPTS = `${ETCD_CERTS}/configmaps/etcd-scripts`;

const READYZ_PORT = 9980;
const READYZ_PROBE = localProbe('HTTPS', READYZ_PORT, '/readyz');

export function etcdPod(input: ManifestInput, node: string): Pod {
  const { settings, images, platform } = input;
  const env = environment(input, node);
  const common = { image: images.etcdImage, imagePullPolicy: 'IfNotPresent', env };
  const volumeMounts = [
    { mountPath: RESOURCES, name: 'resources' },
    { mountPath: '/var/lib/etcd', name: 'data-dir' },
  ];
  return controlPlanePod({
    name: 'etcd',
    namespace: 'openshift-etcd',
    labels: { app: 'etcd', 'k8s-app': 'etcd', etcd: 'true' },
    gracePeriod: 10,
    volumes: { resources: RESOURCES, 'resource-dir': ETCD_POD, 'data-dir': '/var/lib/etcd' },
    initContainers: [ensureEnvVars(node, common)],
    containers: [
      {
        name: 'etcdctl',
        ...common,
        command: IDLE,
        volumeMounts,
      },
      {
        name: 'etcd',
        ...common,
        terminationMessagePolicy: 'FallbackToLogsOnError',
        command: ['/bin/sh', `${ETCD_SCRIPTS}/etcd-start.sh`],
        args: etcdFlags(settings, node),
        ports: [
          { containerPort: 2379, name: 'etcd' },
          { containerPort: 2380, name: 'etcd-peer' },
        ],
        startupProbe: { ...localProbe('HTTP', 9978, '/livez'), periodSeconds: 1, failureThreshold: 300 },
        livenessProbe: { ...localProbe('HTTP', 9978, '/livez'), failureThreshold: 6, timeoutSeconds: 5 },
        readinessProbe: {
          ...(platform === 'none' ? localProbe('HTTP', 9978, '/readyz') : READYZ_PROBE),
          periodSeconds: 5,
          timeoutSeconds: 5,
        },
        resources: { requests: { cpu: '50m', memory: '100Mi' } },
        volumeMounts,
      },
      ...(platform === 'none' ? [] : [readyz(node, common)]),
    ],
  });
}

/** Serves the guard pod's probe on port 9980, using a local read from the member in the same pod. */
function readyz(node: string, common: Record<string, unknown>): Record<string, unknown> {
  return {
    name: 'etcd-readyz',
    ...common,
    command: ['/usr/bin/etcd-readyz'],
    args: [
      `--serving-cert-file=${ETCD_SECRETS}/etcd-serving-${node}.crt`,
      `--serving-key-file=${ETCD_SECRETS}/etcd-serving-${node}.key`,
    ],
    ports: [{ containerPort: READYZ_PORT, name: 'readyz' }],
    resources: { requests: { cpu: '10m', memory: '10Mi' } },
    volumeMounts: [RESOURCES_MOUNT],
  };
}

/** The same check as OpenShift's etcd-ensure-env-vars, with similar messages. */
function ensureEnvVars(node: string, common: Record<string, unknown>): Record<string, unknown> {
  const name = `NODE_${variableOf(node)}`;
  const script = [
    `: "\${${name}_ETCD_URL_HOST?not set}" "\${${name}_IP?not set}"`,
    isNodeIp('node IP', `${name}_IP`),
    isNodeIp('etcd url host', `${name}_ETCD_URL_HOST`),
  ];
  return {
    name: 'etcd-ensure-env-vars',
    ...common,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    command: ['/bin/sh', '-c'],
    args: [`${script.join('\n')}\n`],
  };
}

function isNodeIp(what: string, key: string): string {
  return `[ "$${key}" = "$NODE_IP" ] || { echo "Expected ${what} to be $NODE_IP got $${key}" >&2; exit 1; }`;
}

function etcdFlags(settings: LabSettings, node: string): string[] {
  return [
    '--logger=zap',
    '--log-level=info',
    '--snapshot-count=10000',
    '--quota-backend-bytes=2147483648',
    // OpenShift's values for slow disks: three members share a machine whose disk is busy.
    '--heartbeat-interval=250',
    '--election-timeout=2500',
    '--client-cert-auth=true',
    `--trusted-ca-file=${ETCD_CA}`,
    `--cert-file=${ETCD_SECRETS}/etcd-serving-${node}.crt`,
    `--key-file=${ETCD_SECRETS}/etcd-serving-${node}.key`,
    '--peer-client-cert-auth=true',
    `--peer-trusted-ca-file=${ETCD_CA}`,
    `--peer-cert-file=${ETCD_SECRETS}/etcd-peer-${node}.crt`,
    `--peer-key-file=${ETCD_SECRETS}/etcd-peer-${node}.key`,
    '--listen-client-urls=https://0.0.0.0:2379',
    `--advertise-client-urls=https://${addressOf(settings, node)}:2379`,
    '--listen-peer-urls=https://0.0.0.0:2380',
    '--listen-metrics-urls=http://127.0.0.1:9978',
    '--initial-cluster-token=openshift-etcd-lab',
    '--strict-reconfig-check=true',
  ];
}

function environment(input: ManifestInput, node: string): unknown[] {
  const { settings, masters = MASTERS } = input;
  const endpoints = etcdEndpoints(input).join(',');
  const { ca, cert, key } = etcdCredential(node);
  const peerUrl = (master: string) => `https://${addressOf(settings, master)}:2380`;
  const values: Record<string, string> = {
    ALL_ETCD_ENDPOINTS: endpoints,
    ETCDCTL_API: '3',
    ETCDCTL_ENDPOINTS: endpoints,
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: cert,
    ETCDCTL_KEY: key,
    ETCD_NAME: node,
    ETCD_DATA_DIR: '/var/lib/etcd',
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(node),
    ETCD_BOOTSTRAP_CLUSTER: masters.map((master) => `${master}=${peerUrl(master)}`).join(','),
    ETCD_BOOTSTRAP_MARK,
  };
  for (const master of masters) {
    values[`NODE_${variableOf(master)}_ETCD_NAME`] = master;
    values[`NODE_${variableOf(master)}_ETCD_URL_HOST`] = addressOf(settings, master);
    values[`NODE_${variableOf(master)}_IP`] = addressOf(settings, master);
  }
  return [
    ...Object.entries(values).map(([name, value]) => ({ name, value })),
    { name: 'NODE_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
  ];
}
