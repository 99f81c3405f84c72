import { createHash, randomUUID } from 'node:crypto';
import { SERVICE_NETWORK } from '../../cluster/certificates/cluster-pki.ts';
import { seconds, withConditions } from '../../operator/rules/conditions.ts';
import { type ReportedCondition, verdict } from '../../operator/rules/types.ts';
import { apiIntName, type LabSettings } from '../../settings.ts';
import { operatorKinds } from '../crds/cluster.ts';
import { type Cluster, collection, customObject, type PlatformObject } from './object.ts';

export const CLUSTER_VERSIONS = collection('ClusterVersion');
export const CLUSTER_OPERATORS = collection('ClusterOperator');

/** The operators that a recovery waits for, and a few others. A real cluster has about thirty. */
export const CLUSTER_OPERATOR_NAMES = [
  'authentication',
  'cloud-controller-manager',
  'config-operator',
  'dns',
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'machine-api',
  'machine-approver',
  'machine-config',
  'network',
  'openshift-apiserver',
] as const;

const CLUSTER_NETWORK = [{ cidr: '10.128.0.0/14', hostPrefix: 23 }];

/**
 * The cluster's release, topology and network. These can cause a refusal: unknown release, not highly available, or
 * upgrade in progress.
 */
export function clusterConfig(cluster: Cluster, release: string, now: Date): PlatformObject[] {
  return [clusterVersion(release, now), infrastructure(cluster), network()];
}

function clusterVersion(release: string, now: Date): PlatformObject {
  const spec = { clusterID: randomUUID(), channel: `stable-${release.split('.').slice(0, 2).join('.')}` };
  return customObject('ClusterVersion', {
    metadata: { name: 'version' },
    spec,
    status: clusterVersionStatus(release, now),
  });
}

/** `release` is installed, and no upgrade is in progress. */
export function clusterVersionStatus(release: string, now: Date): Record<string, unknown> {
  const time = seconds(now);
  const image = `lab.local/release@sha256:${createHash('sha256').update(release).digest('hex')}`;
  const conditions: ReportedCondition[] = [
    { type: 'Available', status: 'True', message: `Done applying ${release}` },
    { type: 'Failing', status: 'False' },
    { type: 'Progressing', status: 'False', message: `Cluster version is ${release}` },
    { type: 'Upgradeable', status: 'True' },
  ];
  return {
    desired: { version: release, image },
    history: [
      {
        state: 'Completed',
        version: release,
        image,
        startedTime: time,
        completionTime: time,
        verified: false,
      },
    ],
    conditions: withConditions([], conditions, now),
    observedGeneration: 1,
    versionHash: createHash('sha256').update(release).digest('base64url').slice(0, 12),
    availableUpdates: null,
  };
}

function infrastructure({ settings, masters }: Cluster): PlatformObject {
  const topology = masters.length === 1 ? 'SingleReplica' : 'HighlyAvailable';
  const { name, domain } = settings;
  return customObject('Infrastructure', {
    metadata: { name: 'cluster' },
    spec: { platformSpec: { type: 'None' } },
    status: {
      infrastructureName: infrastructureName(settings),
      platform: 'None',
      platformStatus: { type: 'None' },
      controlPlaneTopology: topology,
      infrastructureTopology: topology,
      cpuPartitioning: 'None',
      apiServerURL: `https://api.${domain}:6443`,
      apiServerInternalURI: `https://${apiIntName(settings)}:6443`,
      etcdDiscoveryDomain: `${name}.${domain}`,
    },
  });
}

/** Like the installer's: the cluster name plus a five-character suffix that makes it unique. */
export function infrastructureName({ name, subnet }: LabSettings): string {
  return `${name}-${createHash('sha256').update(subnet).digest('hex').slice(0, 5)}`;
}

function network(): PlatformObject {
  const config = {
    clusterNetwork: CLUSTER_NETWORK,
    serviceNetwork: [SERVICE_NETWORK],
    networkType: 'OVNKubernetes',
  };
  return customObject('Network', {
    metadata: { name: 'cluster' },
    spec: config,
    status: { ...config, clusterNetworkMTU: 1400 },
  });
}

const SETTLED = [
  verdict('Degraded', 'False', 'AsExpected', 'All is well'),
  verdict('Progressing', 'False', 'AsExpected', 'All is well'),
  verdict('Available', 'True', 'AsExpected', 'All is well'),
  verdict('Upgradeable', 'True', 'AsExpected', 'All is well'),
];

/** All ClusterOperators in a healthy state. Operators that have a stand-in are then updated by it. */
export function clusterOperators(release: string, now: Date): PlatformObject[] {
  return CLUSTER_OPERATOR_NAMES.map((name) =>
    customObject('ClusterOperator', {
      metadata: { name },
      spec: {},
      status: {
        conditions: withConditions([], SETTLED, now),
        versions: versionsOf(name, release),
        relatedObjects: [],
        extension: null,
      },
    }),
  );
}

/** Lists the operand as well as the operator if the operand has its own version. */
export function versionsOf(name: string, release: string): { name: string; version: string }[] {
  const rows = ['raw-internal', 'operator', name === 'etcd' ? 'etcd' : ''].filter(Boolean);
  return rows.map((row) => ({ name: row, version: release }));
}

/** As after an installation: managed, no override, all masters at revision 1. */
export function staticPodOperators(masters: readonly string[]): PlatformObject[] {
  return operatorKinds.map(({ kind }) =>
    customObject(kind, {
      metadata: { name: 'cluster' },
      spec: {
        managementState: 'Managed',
        logLevel: 'Normal',
        operatorLogLevel: 'Normal',
        observedConfig: {},
        unsupportedConfigOverrides: null,
      },
      status: {
        latestAvailableRevision: 1,
        nodeStatuses: masters.map((nodeName) => ({ nodeName, currentRevision: 1 })),
        readyReplicas: 0,
      },
    }),
  );
}
