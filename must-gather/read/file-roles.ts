import { observationFile } from '../gathered-observation.ts';

/** The must-gather files that a diagnosis needs. All other files, mostly logs, are skipped. */
export type FileRole =
  | { holds: 'objects' }
  /** `member_list`, `endpoint_status`, `endpoint_health`, `alarm_list`. */
  | { holds: 'etcd'; answer: string }
  | { holds: 'kubelet log' }
  | { holds: 'pods of a node'; node: string }
  | { holds: 'log of etcd operator' }
  /** Only the tail of this pod's log is kept. */
  | { holds: 'log of etcd'; pod: string }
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

const clusterScoped = [
  'certificates.k8s.io/certificatesigningrequests',
  'config.openshift.io/(?:clusteroperators|clusterversions|infrastructures)',
  'core/nodes',
  'machineconfiguration.openshift.io/machineconfigpools',
  'operator.openshift.io/(?:etcds|kubeapiservers|kubecontrollermanagers|kubeschedulers)',
  'remediation.medik8s.io/nodehealthchecks',
].join('|');

const namespaced = [
  `(?:${podNamespaces})/core/pods`,
  'openshift-machine-api/apps/deployments',
  'openshift-machine-api/machine.openshift.io/(?:machines|machinehealthchecks)',
  'openshift-machine-api/metal3.io/baremetalhosts',
].join('|');

/** Either one file with a list, or a directory with one file per object. */
const objects = new RegExp(
  `^(?:cluster-scoped-resources/(?:${clusterScoped})|namespaces/(?:${namespaced}))(?:/[^/]+)?\\.yaml$`.replaceAll(
    '.openshift.io',
    '\\.openshift\\.io',
  ),
);
const singlePod = new RegExp(`^namespaces/(?:${podNamespaces})/pods/([^/]+)/\\1\\.yaml$`);

/** The top-level data directories, after an arbitrary path prefix. */
const data =
  /^(?:.*?\/)??((?:cluster-scoped-resources|namespaces|etcd_info|host_service_logs|nodes)\/.+?)(?:\.gz)?$/;

const etcdLog =
  /^namespaces\/openshift-etcd\/pods\/([^/]+)\/(?:etcd\/etcd\/logs\/(?:previous|current)|etcd-ensure-env-vars\/etcd-ensure-env-vars\/logs\/current)\.log$/;

const rolesByPattern: [RegExp, (...parts: string[]) => FileRole][] = [
  [objects, () => ({ holds: 'objects' })],
  [singlePod, () => ({ holds: 'objects' })],
  [/^etcd_info\/(\w+)\.json$/, (answer = '') => ({ holds: 'etcd', answer })],
  [/^host_service_logs\/masters\/kubelet_service\.log$/, () => ({ holds: 'kubelet log' })],
  [/^nodes\/([^/]+)\/\1_logs_kubelet$/, () => ({ holds: 'kubelet log' })],
  [/^nodes\/([^/]+)\/pods_info\.json$/, (node = '') => ({ holds: 'pods of a node', node })],
  [etcdLog, (pod = '') => ({ holds: 'log of etcd', pod })],
  [
    /^namespaces\/openshift-etcd-operator\/pods\/[^/]+\/etcd-operator\/etcd-operator\/logs\/current\.log$/,
    () => ({ holds: 'log of etcd operator' }),
  ],
];

/** Undefined if a diagnosis does not need the file. */
export function fileRoleOf(path: string): FileRole | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name === 'timestamp') return { holds: 'timestamp' };
  if (name === observationFile) return { holds: 'look' };
  const inner = data.exec(path)?.[1] ?? '';
  for (const [pattern, place] of rolesByPattern) {
    const match = pattern.exec(inner);
    if (match) return place(...match.slice(1));
  }
  return undefined;
}
