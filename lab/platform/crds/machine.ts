import {
  anything,
  conditions,
  fields,
  flag,
  integer,
  integerOrText,
  type Kind,
  list,
  listBy,
  long,
  nullable,
  oneOf,
  statusOf,
  text,
  time,
} from './schema.ts';

const MACHINE = { group: 'machine.openshift.io', version: 'v1beta1', scope: 'Namespaced' } as const;

const HOOKS = listBy(['name'], fields({ name: text, owner: text }));

const UNHEALTHY = list(fields({ type: text, status: text, timeout: text }));

const OPERATION = fields({ start: nullable(time), end: nullable(time) });

const POOL_CONFIGURATION = fields({ name: text, source: list(anything) });

/** Resources that own nodes, and remediators, which a recovery pauses because they could replace or reboot a node. */
export const machineKinds: readonly Kind[] = [
  {
    ...MACHINE,
    kind: 'Machine',
    plural: 'machines',
    spec: fields({
      lifecycleHooks: fields({ preDrain: HOOKS, preTerminate: HOOKS }),
      metadata: anything,
      providerID: text,
      providerSpec: fields({ value: anything }),
      taints: list(anything),
      authoritativeAPI: text,
    }),
    status: fields({
      addresses: list(fields({ type: text, address: text }, 'type', 'address')),
      nodeRef: fields({ apiVersion: text, kind: text, name: text, uid: text, namespace: text }),
      phase: text,
      conditions,
      errorReason: text,
      errorMessage: text,
      lastUpdated: time,
      lastOperation: anything,
      providerStatus: anything,
    }),
  },
  {
    ...MACHINE,
    version: 'v1',
    kind: 'ControlPlaneMachineSet',
    plural: 'controlplanemachinesets',
    spec: fields({
      state: oneOf('Active', 'Inactive'),
      replicas: integer,
      strategy: fields({ type: oneOf('RollingUpdate', 'OnDelete') }),
      template: anything,
    }),
    status: fields({
      conditions,
      observedGeneration: long,
      replicas: integer,
      readyReplicas: integer,
      updatedReplicas: integer,
    }),
  },
  {
    ...MACHINE,
    kind: 'MachineHealthCheck',
    plural: 'machinehealthchecks',
    shortName: 'mhc',
    spec: fields({
      selector: anything,
      unhealthyConditions: UNHEALTHY,
      maxUnhealthy: integerOrText,
      nodeStartupTimeout: text,
      remediationTemplate: anything,
    }),
    status: fields({
      conditions,
      currentHealthy: { ...integer, minimum: 0 },
      expectedMachines: { ...integer, minimum: 0 },
      remediationsAllowed: { ...integer, minimum: 0 },
    }),
  },
  {
    group: 'metal3.io',
    version: 'v1alpha1',
    scope: 'Namespaced',
    kind: 'BareMetalHost',
    plural: 'baremetalhosts',
    shortName: 'bmh',
    spec: fields({
      online: flag,
      externallyProvisioned: flag,
      bootMACAddress: text,
      bmc: fields({ address: text, credentialsName: text }),
      consumerRef: anything,
    }),
    status: fields({
      operationalStatus: text,
      errorType: text,
      errorMessage: text,
      errorCount: integer,
      poweredOn: flag,
      lastUpdated: time,
      provisioning: fields({ ID: text, state: text }),
      operationHistory: fields({
        register: OPERATION,
        inspect: OPERATION,
        provision: OPERATION,
        deprovision: OPERATION,
      }),
    }),
  },
  {
    group: 'machineconfiguration.openshift.io',
    version: 'v1',
    scope: 'Cluster',
    kind: 'MachineConfigPool',
    plural: 'machineconfigpools',
    shortName: 'mcp',
    columns: {
      Config: '.status.configuration.name',
      Updated: statusOf('Updated'),
      Updating: statusOf('Updating'),
      Degraded: statusOf('Degraded'),
    },
    spec: fields({
      paused: flag,
      maxUnavailable: integerOrText,
      configuration: POOL_CONFIGURATION,
      machineConfigSelector: anything,
      nodeSelector: anything,
    }),
    status: fields({
      conditions,
      configuration: POOL_CONFIGURATION,
      machineCount: integer,
      readyMachineCount: integer,
      updatedMachineCount: integer,
      unavailableMachineCount: integer,
      degradedMachineCount: integer,
      observedGeneration: long,
    }),
  },
  {
    group: 'remediation.medik8s.io',
    version: 'v1alpha1',
    scope: 'Cluster',
    kind: 'NodeHealthCheck',
    plural: 'nodehealthchecks',
    shortName: 'nhc',
    spec: fields({
      selector: anything,
      minHealthy: integerOrText,
      maxUnhealthy: integerOrText,
      pauseRequests: list(text),
      remediationTemplate: anything,
      escalatingRemediations: list(anything),
      unhealthyConditions: list(fields({ type: text, status: text, duration: text })),
    }),
    status: fields({
      conditions,
      phase: oneOf('Disabled', 'Paused', 'Remediating', 'Enabled'),
      reason: text,
      healthyNodes: integer,
      observedNodes: integer,
      unhealthyNodes: list(anything),
      inFlightRemediations: anything,
    }),
  },
];
