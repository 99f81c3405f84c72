import type { EtcdOperator } from '../../../domain/cluster/etcd/operator/operator.ts';
import type {
  ClientCsr,
  MasterObservation,
  Observation,
  WorkerNode,
} from '../../../domain/cluster/observation.ts';
import type { ClusterOperator } from '../../../domain/cluster/platform-view.ts';
import { type Reading, valueOf } from '../../../domain/cluster/reading.ts';
import type { GatheredObservation } from '../gathered-observation.ts';
import { type Kind, operatorKinds, sources } from '../observe/objects.ts';

/** Undefined fields of the object are not written. */
export type ObjectFile = [path: string, object: object];

/** The observed cluster objects, each at the path that `oc adm must-gather` uses. */
export function objectFiles({ observation, etcd }: GatheredObservation): ObjectFile[] {
  const { masters, csrs, platform, workers } = observation;
  const operator = etcd && valueOf(etcd.operator);
  // Observations from older workers have these only in the detailed etcd observation.
  const { pools = etcd?.pools, version = etcd?.version } = platform;
  return [
    ...masters.flatMap((master) => masterFile(master, etcd)),
    ...list(workers).map(workerFile),
    ...list(csrs).map(csrFile),
    ...list(platform.clusterOperators).map(clusterOperatorFile),
    ...operatorKinds.flatMap(([kind, name]) => {
      const seen = (name === 'etcd' && operator) || list(platform.operators).find((one) => one.kind === name);
      return seen ? [operatorFile(kind, seen)] : [];
    }),
    ...list(pools).map(({ name, updating, since }) =>
      objectFile('machineconfiguration.openshift.io/v1', 'MachineConfigPool', {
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

interface Content {
  metadata: { name: string; [field: string]: unknown };
  spec?: object;
  status: object;
}

export function objectFile(apiVersion: string, kind: Kind, content: Content): ObjectFile {
  // API names never contain these characters, but the observation is untrusted input.
  const safe = content.metadata.name.replaceAll(/[^\w.:-]/g, '_').replace(/^\.+/, '_');
  return [`${sources[kind]}/${safe}.yaml`, { apiVersion, kind, ...content }];
}

export function condition(type: string, status: boolean | string, more: object = {}) {
  const written = typeof status === 'string' ? status : status ? 'True' : 'False';
  return { ...more, status: written, type };
}

function masterFile({ name, node }: MasterObservation, etcd: GatheredObservation['etcd']): ObjectFile[] {
  const seen = valueOf(node);
  if (!seen) return [];
  const own = etcd?.masters.find((master) => master.name === name);
  const addresses = (own && valueOf(own.node)?.internalIps) ?? [];
  const { uid, ready, readySince: lastTransitionTime, readyMessage: message, readyReason: reason } = seen;
  const content = {
    metadata: { labels: { 'node-role.kubernetes.io/master': '' }, name, uid },
    status: {
      addresses: addresses.map((address) => ({ address, type: 'InternalIP' })),
      conditions: [condition('Ready', ready, { lastTransitionTime, message, reason })],
    },
  };
  return [objectFile('v1', 'Node', content)];
}

function workerFile({ name, ready, cordoned }: WorkerNode): ObjectFile {
  return objectFile('v1', 'Node', {
    metadata: { labels: { 'node-role.kubernetes.io/worker': '' }, name },
    spec: cordoned ? { unschedulable: true } : {},
    status: { conditions: [condition('Ready', ready)] },
  });
}

/** Omits `spec.request`, because an observation keeps only its parsed fields. */
function csrFile(csr: ClientCsr): ObjectFile {
  return objectFile('certificates.k8s.io/v1', 'CertificateSigningRequest', {
    metadata: { creationTimestamp: csr.createdAt, name: csr.name, uid: csr.uid },
    spec: {
      groups: csr.requesterGroups,
      signerName: csr.signerName,
      usages: csr.usages,
      username: csr.requester,
    },
    status: { conditions: csr.state === 'Pending' ? [] : [condition(csr.state, true)] },
  });
}

function clusterOperatorFile({ name, available, progressing, degraded, message, since }: ClusterOperator) {
  const states = Object.entries({ Available: available, Degraded: degraded, Progressing: progressing });
  const [wrong] = states.find(([type, is]) => (type === 'Available' ? !is : is)) ?? [];
  const details = { lastTransitionTime: since, message };
  return objectFile('config.openshift.io/v1', 'ClusterOperator', {
    metadata: { name },
    status: { conditions: states.map(([type, is]) => condition(type, is, type === wrong ? details : {})) },
  });
}

type Operator = Pick<EtcdOperator, 'latestAvailableRevision' | 'nodeStatuses' | 'conditions'>;

function operatorFile(
  kind: Kind,
  { latestAvailableRevision, nodeStatuses, conditions, ...more }: Operator & Partial<EtcdOperator>,
): ObjectFile {
  return objectFile('operator.openshift.io/v1', kind, {
    metadata: { name: 'cluster' },
    spec: {
      managementState: more.managementState,
      forceRedeploymentReason: more.forceRedeploymentReason,
      unsupportedConfigOverrides: more.overrides,
    },
    status: {
      conditions: conditions.map(({ since, ...details }) => ({ ...details, lastTransitionTime: since })),
      latestAvailableRevision,
      nodeStatuses,
    },
  });
}

function versionFile(version: Observation['platform']['version']): ObjectFile[] {
  const seen = version && valueOf(version);
  if (seen === undefined || seen === 'none') return [];
  const status = {
    conditions: [condition('Progressing', seen.progressing)],
    history: [{ startedTime: seen.since, state: seen.state, version: seen.version }],
  };
  return [objectFile('config.openshift.io/v1', 'ClusterVersion', { metadata: { name: 'version' }, status })];
}
