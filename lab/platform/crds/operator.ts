import {
  anything,
  conditions,
  fields,
  integer,
  type Kind,
  list,
  listBy,
  long,
  nullable,
  oneOf,
  type Schema,
  text,
  time,
} from './schema.ts';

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
