import {
  anything,
  conditions,
  fields,
  flag,
  integer,
  type Kind,
  list,
  listBy,
  long,
  nullable,
  oneOf,
  type Schema,
  statusOf,
  text,
  time,
} from './schema.ts';

const CONFIG = { group: 'config.openshift.io', version: 'v1', scope: 'Cluster' } as const;

const RELEASE = fields({ version: text, image: text, url: text, channels: list(text) });

const UPDATE = fields({
  state: oneOf('Completed', 'Partial'),
  version: text,
  image: text,
  startedTime: time,
  completionTime: nullable(time),
  verified: flag,
  acceptedRisks: text,
});

const NETWORK_CONFIG = {
  clusterNetwork: list(fields({ cidr: text, hostPrefix: integer })),
  serviceNetwork: list(text),
  networkType: text,
};

const TOPOLOGY = oneOf(
  'HighlyAvailable',
  'HighlyAvailableArbiter',
  'DualReplica',
  'SingleReplica',
  'External',
);

/** Cluster-wide configuration that a recovery reads: release, topology, network and degraded operators. */
export const configKinds: readonly Kind[] = [
  {
    ...CONFIG,
    kind: 'ClusterOperator',
    plural: 'clusteroperators',
    shortName: 'co',
    columns: {
      Version: '.status.versions[?(@.name=="operator")].version',
      Available: statusOf('Available'),
      Progressing: statusOf('Progressing'),
      Degraded: statusOf('Degraded'),
    },
    spec: anything,
    status: fields({
      conditions,
      versions: list(fields({ name: text, version: text })),
      relatedObjects: list(fields({ group: text, resource: text, namespace: text, name: text })),
      extension: nullable(anything),
    }),
  },
  {
    ...CONFIG,
    kind: 'ClusterVersion',
    plural: 'clusterversions',
    columns: {
      Version: '.status.history[?(@.state=="Completed")].version',
      Available: statusOf('Available'),
      Progressing: statusOf('Progressing'),
      Status: '.status.conditions[?(@.type=="Progressing")].message',
    },
    spec: fields(
      {
        clusterID: text,
        channel: text,
        upstream: text,
        desiredUpdate: nullable(fields({ version: text, image: text, force: flag, architecture: text })),
        overrides: list(anything),
      },
      'clusterID',
    ),
    status: fields({
      desired: RELEASE,
      history: list(UPDATE),
      conditions,
      observedGeneration: long,
      versionHash: text,
      availableUpdates: nullable(list(RELEASE)),
      capabilities: anything,
    }),
  },
  {
    ...CONFIG,
    kind: 'Infrastructure',
    plural: 'infrastructures',
    spec: fields({ cloudConfig: anything, platformSpec: anything }),
    status: fields({
      infrastructureName: text,
      platform: text,
      platformStatus: anything,
      controlPlaneTopology: TOPOLOGY,
      infrastructureTopology: oneOf('HighlyAvailable', 'SingleReplica'),
      cpuPartitioning: oneOf('None', 'AllNodes'),
      apiServerURL: text,
      apiServerInternalURI: text,
      etcdDiscoveryDomain: text,
    }),
  },
  {
    ...CONFIG,
    kind: 'Network',
    plural: 'networks',
    spec: fields(NETWORK_CONFIG),
    status: fields({ ...NETWORK_CONFIG, clusterNetworkMTU: integer, conditions }),
    statusSubresource: false,
  },
];

const logLevel: Schema = { ...oneOf('', 'Normal', 'Debug', 'Trace', 'TraceAll'), default: 'Normal' };

/**
 * `unsupportedConfigOverrides` and `observedConfig` preserve any value, even null and `{}`. A leftover `{}` instead of
 * an absent field has blocked upgrades after a recovery.
 */
const SPEC: Record<string, Schema> = {
  managementState: { type: 'string', pattern: '^(Managed|Unmanaged|Force|Removed)$' },
  logLevel,
  operatorLogLevel: logLevel,
  forceRedeploymentReason: text,
  failedRevisionLimit: integer,
  succeededRevisionLimit: integer,
  observedConfig: nullable(anything),
  unsupportedConfigOverrides: nullable(anything),
};

const NODE_STATUS = fields({
  nodeName: text,
  currentRevision: integer,
  targetRevision: integer,
  lastFailedRevision: integer,
  lastFailedTime: time,
  lastFailedReason: text,
  lastFailedCount: { type: 'integer' },
  lastFallbackCount: { type: 'integer' },
  lastFailedRevisionErrors: list(text),
});

const GENERATION = fields({
  group: text,
  resource: text,
  namespace: text,
  name: text,
  hash: text,
  lastGeneration: long,
});

/** The status that every static pod operator reports. */
const STATUS = fields({
  conditions,
  generations: listBy(['group', 'resource', 'namespace', 'name'], GENERATION),
  latestAvailableRevision: integer,
  latestAvailableRevisionReason: text,
  nodeStatuses: listBy(['nodeName'], NODE_STATUS),
  observedGeneration: long,
  readyReplicas: integer,
  version: text,
});

function staticPodOperator(kind: string, plural: string, more: Record<string, Schema> = {}): Kind {
  return {
    group: 'operator.openshift.io',
    version: 'v1',
    kind,
    plural,
    scope: 'Cluster',
    spec: fields({ ...SPEC, ...more }),
    status: STATUS,
  };
}

/** The four static pod operators. */
export const operatorKinds: readonly Kind[] = [
  staticPodOperator('Etcd', 'etcds', {
    controlPlaneHardwareSpeed: oneOf('', 'Standard', 'Slower'),
    backendQuotaGiB: { ...integer, minimum: 8, maximum: 32 },
  }),
  staticPodOperator('KubeAPIServer', 'kubeapiservers'),
  staticPodOperator('KubeControllerManager', 'kubecontrollermanagers', {
    useMoreSecureServiceCA: { type: 'boolean' },
  }),
  staticPodOperator('KubeScheduler', 'kubeschedulers'),
];
