import type { EtcdOperator, OperatorCondition, OperatorNode } from '../../domain/cluster/etcd/operator.ts';
import type {
  ClientCsr,
  MasterObservation,
  Observation,
  WorkerNode,
} from '../../domain/cluster/observation.ts';
import type { ClusterOperator, StaticPodOperator } from '../../domain/cluster/platform-view.ts';
import { type Reading, valueOf } from '../../domain/cluster/reading.ts';
import type { GatheredObservation } from '../gathered-observation.ts';

/** The observed cluster objects, each at the path that `oc adm must-gather` uses. */
export function objectFiles({ observation, etcd }: GatheredObservation): [path: string, object: object][] {
  const { masters, csrs, platform, workers } = observation;
  const operator = etcd && valueOf(etcd.operator);
  // Observations from older workers have these only in the detailed etcd observation.
  const { pools = etcd?.pools, version = etcd?.version } = platform;
  return [
    ...masters.flatMap((master) => masterFile(master, etcd)),
    ...list(workers).map((node) => file('core/nodes', node.name, workerObject(node))),
    ...list(csrs).map((csr) =>
      file('certificates.k8s.io/certificatesigningrequests', csr.name, csrObject(csr)),
    ),
    ...list(platform.clusterOperators).map((one) =>
      file('config.openshift.io/clusteroperators', one.name, clusterOperatorObject(one)),
    ),
    ...list(platform.operators)
      .filter(({ kind }) => kind !== 'etcd' || !operator)
      .map((one) => operatorFile(one.kind, one)),
    ...(operator ? [operatorFile('etcd', operator)] : []),
    ...list(pools).map(({ name, updating, since }) =>
      file('machineconfiguration.openshift.io/machineconfigpools', name, {
        apiVersion: 'machineconfiguration.openshift.io/v1',
        kind: 'MachineConfigPool',
        metadata: { name },
        status: { conditions: [condition('Updating', updating, { lastTransitionTime: since })] },
      }),
    ),
    ...versionFile(version),
  ];
}

function list<T>(reading: Reading<T[] | 'none'> | undefined): T[] {
  const value = reading && valueOf(reading);
  return value === undefined || value === 'none' ? [] : value;
}

function file(kind: string, name: string, object: object): [string, object] {
  // API names never contain these characters, but the observation is untrusted input.
  const safe = name.replaceAll(/[^\w.:-]/g, '_').replace(/^\.+/, '_');
  return [`cluster-scoped-resources/${kind}/${safe}.yaml`, object];
}

function condition(type: string, status: boolean | string, more: Record<string, string> = {}) {
  const written = typeof status === 'string' ? status : status ? 'True' : 'False';
  return { ...more, status: written, type };
}

function masterFile(
  { name, node }: MasterObservation,
  etcd: GatheredObservation['etcd'],
): [string, object][] {
  const seen = valueOf(node);
  if (!seen) return [];
  const own = etcd?.masters.find((master) => master.name === name);
  const addresses = (own && valueOf(own.node)?.internalIps) ?? [];
  const object = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { labels: { 'node-role.kubernetes.io/master': '' }, name, uid: seen.uid },
    status: {
      addresses: addresses.map((address) => ({ address, type: 'InternalIP' })),
      conditions: [
        condition('Ready', seen.ready, {
          ...(seen.readySince === undefined ? {} : { lastTransitionTime: seen.readySince }),
          message: seen.readyMessage,
          reason: seen.readyReason,
        }),
      ],
    },
  };
  return [file('core/nodes', name, object)];
}

function workerObject({ name, ready, cordoned }: WorkerNode) {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { labels: { 'node-role.kubernetes.io/worker': '' }, name },
    spec: cordoned ? { unschedulable: true } : {},
    status: { conditions: [condition('Ready', ready)] },
  };
}

/** Omits `spec.request`, because an observation keeps only its parsed fields. */
function csrObject(csr: ClientCsr) {
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { creationTimestamp: csr.createdAt, name: csr.name, uid: csr.uid },
    spec: {
      groups: csr.requesterGroups,
      signerName: csr.signerName,
      usages: csr.usages,
      username: csr.requester,
    },
    status: { conditions: csr.state === 'Pending' ? [] : [condition(csr.state, true)] },
  };
}

function clusterOperatorObject({ name, available, progressing, degraded, message, since }: ClusterOperator) {
  const wrong = [
    available ? '' : 'Available',
    degraded ? 'Degraded' : '',
    progressing ? 'Progressing' : '',
  ].find((type) => type !== '');
  const details = { ...(since === undefined ? {} : { lastTransitionTime: since }), message };
  const states = { Available: available, Degraded: degraded, Progressing: progressing };
  return {
    apiVersion: 'config.openshift.io/v1',
    kind: 'ClusterOperator',
    metadata: { name },
    status: {
      conditions: Object.entries(states).map(([type, is]) =>
        condition(type, is, type === wrong ? details : {}),
      ),
    },
  };
}

const operatorKinds: Record<StaticPodOperator['kind'], string> = {
  etcd: 'Etcd',
  kubeapiserver: 'KubeAPIServer',
  kubecontrollermanager: 'KubeControllerManager',
  kubescheduler: 'KubeScheduler',
};

function operatorFile(
  kind: StaticPodOperator['kind'],
  { latestAvailableRevision, nodeStatuses, conditions, ...more }: OperatorStatus & Partial<EtcdOperator>,
): [string, object] {
  return file(`operator.openshift.io/${kind}s`, 'cluster', {
    apiVersion: 'operator.openshift.io/v1',
    kind: operatorKinds[kind],
    metadata: { name: 'cluster' },
    spec: {
      ...(more.managementState === undefined ? {} : { managementState: more.managementState }),
      ...(more.overrides === undefined ? {} : { unsupportedConfigOverrides: more.overrides }),
    },
    status: {
      conditions: conditions.map(({ since, ...details }) => ({ ...details, lastTransitionTime: since })),
      latestAvailableRevision,
      nodeStatuses,
    },
  });
}

interface OperatorStatus {
  latestAvailableRevision: number;
  nodeStatuses: OperatorNode[];
  conditions: OperatorCondition[];
}

function versionFile(version: Observation['platform']['version']): [string, object][] {
  const seen = version && valueOf(version);
  if (seen === undefined || seen === 'none') return [];
  const object = {
    apiVersion: 'config.openshift.io/v1',
    kind: 'ClusterVersion',
    metadata: { name: 'version' },
    status: {
      conditions: [condition('Progressing', seen.progressing)],
      history: [{ startedTime: seen.since, state: seen.state, version: seen.version }],
    },
  };
  return [file('config.openshift.io/clusterversions', 'version', object)];
}
