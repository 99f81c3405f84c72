import { type Component, components } from '../../../domain/cluster/host/programs.ts';
import { observationFile } from '../gathered-observation.ts';

/** The must-gather files that a diagnosis needs. All other files, mostly logs, are skipped. */
export type FileRole =
  /** `kind` applies to objects that do not state theirs. */
  | { holds: 'objects'; kind: string }
  /** `member_list`, `endpoint_status`, `endpoint_health`, `alarm_list`. */
  | { holds: 'etcd'; answer: string }
  | { holds: 'kubelet log' }
  | { holds: 'pods of a node'; node: string }
  | { holds: 'log of etcd operator' }
  /** The log of the etcd pod's init container. Only its tail is kept. */
  | { holds: 'log of etcd'; pod: string }
  /** The log of a static pod's main container. */
  | { holds: 'container log'; pod: string; component: Component; instance: 'current' | 'previous' }
  | { holds: 'events' | 'alerts' | 'log of oc' }
  | { holds: 'timestamp' }
  /** The observation saved by `cpr gather`. */
  | { holds: 'look' };

/** Namespaces that contain static pods or Machines. */
const podNamespaces = [
  'kube-system',
  'openshift-etcd',
  'openshift-kube-apiserver',
  'openshift-kube-controller-manager',
  'openshift-kube-scheduler',
  'openshift-machine-api',
].join('|');

/** Each path is either one file with a list, or a directory with one file per object. */
export const pathsByKind = {
  APIService: 'cluster-scoped-resources/apiregistration.k8s.io/apiservices',
  BareMetalHost: 'namespaces/openshift-machine-api/metal3.io/baremetalhosts',
  CertificateSigningRequest: 'cluster-scoped-resources/certificates.k8s.io/certificatesigningrequests',
  ClusterOperator: 'cluster-scoped-resources/config.openshift.io/clusteroperators',
  ClusterVersion: 'cluster-scoped-resources/config.openshift.io/clusterversions',
  Deployment: 'namespaces/openshift-machine-api/apps/deployments',
  Etcd: 'cluster-scoped-resources/operator.openshift.io/etcds',
  Infrastructure: 'cluster-scoped-resources/config.openshift.io/infrastructures',
  KubeAPIServer: 'cluster-scoped-resources/operator.openshift.io/kubeapiservers',
  KubeControllerManager: 'cluster-scoped-resources/operator.openshift.io/kubecontrollermanagers',
  KubeScheduler: 'cluster-scoped-resources/operator.openshift.io/kubeschedulers',
  Machine: 'namespaces/openshift-machine-api/machine.openshift.io/machines',
  MachineConfigPool: 'cluster-scoped-resources/machineconfiguration.openshift.io/machineconfigpools',
  MachineHealthCheck: 'namespaces/openshift-machine-api/machine.openshift.io/machinehealthchecks',
  Node: 'cluster-scoped-resources/core/nodes',
  NodeHealthCheck: 'cluster-scoped-resources/remediation.medik8s.io/nodehealthchecks',
  Pod: `namespaces/(?:${podNamespaces})/core/pods`,
  Secret: 'namespaces/openshift-(?:etcd|kube-apiserver|kube-controller-manager|kube-scheduler)/core/secrets',
};

/**
 * An Insights archive has one JSON file per object, and only some of the pods. Its static pod operators have no status
 * and its certificate signing requests are anonymized, so neither is read.
 */
const insightsPathsByKind = {
  ClusterOperator: 'clusteroperator/[^/]+',
  ClusterVersion: 'version',
  Infrastructure: 'infrastructure',
  Machine: 'machines/openshift-machine-api/[^/]+',
  MachineConfigPool: 'machineconfigpools/[^/]+',
  MachineHealthCheck: 'machinehealthchecks/openshift-machine-api/[^/]+',
  Node: 'node/[^/]+',
  Pod: `pod/(?:${podNamespaces})/[^/]+`,
};

type Rule = [RegExp, (...parts: string[]) => FileRole];

function objectRules(paths: Record<string, string>, patternOf: (path: string) => string): Rule[] {
  return Object.entries(paths).map(([kind, path]) => [
    new RegExp(`^${patternOf(path.replaceAll('.', '\\.'))}$`),
    () => ({ holds: 'objects', kind }),
  ]);
}

const singlePod = new RegExp(`^namespaces/(?:${podNamespaces})/pods/([^/]+)/\\1\\.yaml$`);

/** The top-level data directories, after an arbitrary path prefix. */
const data =
  /^(?:.*?\/)??((?:cluster-scoped-resources|namespaces|etcd_info|host_service_logs|monitoring|nodes)\/.+?)(?:\.gz)?$/;

const containerLog = new RegExp(
  `^namespaces/(?:${podNamespaces})/pods/([^/]+)/(${components.join('|')})/\\2/logs/(current|previous)\\.log$`,
);

function containerLogRole(pod = '', component = '', instance = ''): FileRole {
  return { holds: 'container log', pod, component, instance } as FileRole;
}

/**
 * The data directory of an Insights archive. Archives in a must-gather's `insights-data` are excluded,
 * because they show earlier states of the cluster.
 */
const insightsData = /^(?!(?:.*\/)?insights-data\/)(?:.*?\/)??(config\/.+)$/;

const rolesByPattern: Rule[] = [
  ...objectRules(pathsByKind, (path) => `${path}(?:/[^/]+)?\\.(?:yaml|json)`),
  ...objectRules(insightsPathsByKind, (path) => `config/${path}\\.json`),
  [singlePod, () => ({ holds: 'objects', kind: 'Pod' })],
  [/^etcd_info\/(\w+)\.json$/, (answer = '') => ({ holds: 'etcd', answer })],
  [/^host_service_logs\/masters\/kubelet_service\.log$/, () => ({ holds: 'kubelet log' })],
  [/^nodes\/([^/]+)\/\1_logs_kubelet$/, () => ({ holds: 'kubelet log' })],
  [/^nodes\/([^/]+)\/pods_info\.json$/, (node = '') => ({ holds: 'pods of a node', node })],
  [containerLog, containerLogRole],
  [/^config\/pod\/openshift-etcd\/logs\/([^/]+)\/(etcd)_(previous|current)\.log$/, containerLogRole],
  [
    /^namespaces\/openshift-etcd\/pods\/([^/]+)\/etcd-ensure-env-vars\/etcd-ensure-env-vars\/logs\/current\.log$/,
    (pod = '') => ({ holds: 'log of etcd', pod }),
  ],
  [/^namespaces\/[^/]+\/core\/events\.yaml$/, () => ({ holds: 'events' })],
  [/^monitoring\/(?:alerts|prometheus\/rules)\.json$/, () => ({ holds: 'alerts' })],
  [
    /^namespaces\/openshift-etcd-operator\/pods\/[^/]+\/etcd-operator\/etcd-operator\/logs\/current\.log$/,
    () => ({ holds: 'log of etcd operator' }),
  ],
];

/** Undefined if a diagnosis does not need the file. */
export function fileRoleOf(path: string): FileRole | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  // macOS stores each file's attributes in a second file with this prefix.
  if (name.startsWith('._')) return undefined;
  if (name === 'timestamp') return { holds: 'timestamp' };
  if (name === 'must-gather.logs') return { holds: 'log of oc' };
  if (name === observationFile) return { holds: 'look' };
  const inner = (data.exec(path) ?? insightsData.exec(path))?.[1];
  if (inner === undefined) return undefined;
  for (const [pattern, place] of rolesByPattern) {
    const match = pattern.exec(inner);
    if (match) return place(...match.slice(1));
  }
  return undefined;
}
