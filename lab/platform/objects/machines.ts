import { seconds, withConditions } from '../../operator/rules/conditions.ts';
import { type ReportedCondition, verdict } from '../../operator/rules/types.ts';
import { addressOf, type LabSettings, WORKER } from '../../settings.ts';
import { MACHINE_NAMESPACE, machineAddresses } from '../machines.ts';
import { infrastructureName } from './cluster.ts';
import { type Cluster, collection, customObject, type PlatformObject } from './object.ts';

const POOL = 'machineconfiguration.openshift.io';
const ROLE = 'machine.openshift.io/cluster-api-machine-role';
const MASTER_ROLE = { [ROLE]: 'master' };

export const HOSTS = collection('BareMetalHost', MACHINE_NAMESPACE);

/**
 * One Machine per master, with the etcd operator's preDrain hook. If the hook is missing or the status has a different
 * address, the operator does not add a member for the node.
 */
export function machines({ settings, masters }: Cluster, nodeUids: Record<string, string>): PlatformObject[] {
  const lifecycleHooks = { preDrain: [{ name: 'EtcdQuorumOperator', owner: 'clusteroperator/etcd' }] };
  return masters.map((node) => machineOf(settings, node, nodeUids[node] ?? '', 'master', { lifecycleHooks }));
}

/** machine-approver needs this Machine to approve the worker node's serving CSRs. */
export function workerMachine(settings: LabSettings, nodeUid: string): PlatformObject {
  return machineOf(settings, WORKER, nodeUid, 'worker', {});
}

function machineOf(
  settings: LabSettings,
  node: string,
  uid: string,
  role: 'master' | 'worker',
  spec: object,
): PlatformObject {
  return customObject('Machine', {
    metadata: {
      name: machineName(settings, node),
      namespace: MACHINE_NAMESPACE,
      labels: { [ROLE]: role, 'machine.openshift.io/cluster-api-cluster': infrastructureName(settings) },
      finalizers: ['machine.machine.openshift.io'],
    },
    spec: { ...spec, metadata: {}, providerSpec: {} },
    status: {
      phase: 'Running',
      addresses: machineAddresses([
        { type: 'InternalIP', address: addressOf(settings, node) },
        { type: 'Hostname', address: node },
      ]),
      nodeRef: { kind: 'Node', name: node, uid },
    },
  });
}

/** Deliberately differs from the node name, as it does on most providers. */
export function machineName(settings: LabSettings, node: string): string {
  return `${infrastructureName(settings)}-${node}`;
}

/**
 * The two remediators that could replace or reboot a master during a recovery. A recovery pauses the MachineHealthCheck
 * with an annotation and the NodeHealthCheck with `pauseRequests`. No controller acts on them in the lab.
 */
export function remediators(): PlatformObject[] {
  return [
    customObject('MachineHealthCheck', {
      metadata: { name: 'control-plane', namespace: MACHINE_NAMESPACE },
      spec: {
        selector: { matchLabels: MASTER_ROLE },
        maxUnhealthy: 1,
        nodeStartupTimeout: '10m',
        unhealthyConditions: [
          { type: 'Ready', status: 'Unknown', timeout: '300s' },
          { type: 'Ready', status: 'False', timeout: '300s' },
        ],
      },
      status: { expectedMachines: 3, currentHealthy: 3, remediationsAllowed: 1 },
    }),
    customObject('NodeHealthCheck', {
      metadata: { name: 'control-plane' },
      spec: {
        selector: {
          matchExpressions: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }],
        },
        minHealthy: '51%',
        unhealthyConditions: [
          { type: 'Ready', status: 'Unknown', duration: '300s' },
          { type: 'Ready', status: 'False', duration: '300s' },
        ],
      },
      status: { phase: 'Enabled', observedNodes: 3, healthyNodes: 3 },
    }),
  ];
}

/** Name of the rendered configuration of a pool's nodes. */
export function renderedConfig(pool: string): string {
  return `rendered-${pool}-5d8f3b7c1e0a9264`;
}

/** Fully updated pools. A recovery waits while a pool is Updating. */
export function machineConfigPools(masters: readonly string[], now: Date): PlatformObject[] {
  return [
    { name: 'master', count: masters.length },
    { name: 'worker', count: 0 },
  ].map(({ name, count }) =>
    customObject('MachineConfigPool', {
      metadata: { name, labels: { [`pools.operator.${POOL}/${name}`]: '' } },
      spec: {
        paused: false,
        configuration: { name: renderedConfig(name) },
        nodeSelector: { matchLabels: { [`node-role.kubernetes.io/${name}`]: '' } },
      },
      status: {
        observedGeneration: 1,
        configuration: { name: renderedConfig(name) },
        machineCount: count,
        readyMachineCount: count,
        updatedMachineCount: count,
        unavailableMachineCount: 0,
        degradedMachineCount: 0,
        conditions: withConditions([], poolConditions(name), now),
      },
    }),
  );
}

function poolConditions(name: string): ReportedCondition[] {
  return [
    ...['RenderDegraded', 'NodeDegraded', 'Degraded'].map((type) => verdict(type, 'False', '', '')),
    verdict('Updated', 'True', '', `All nodes are updated with ${renderedConfig(name)}`),
    verdict('Updating', 'False', '', ''),
  ];
}

/** One host per master. They are externally provisioned, so the controller only monitors them. */
export function bareMetalHosts({ settings, masters }: Cluster, now: Date): PlatformObject[] {
  return masters.map((node, index) =>
    customObject('BareMetalHost', {
      metadata: { name: node, namespace: MACHINE_NAMESPACE },
      spec: {
        online: true,
        externallyProvisioned: true,
        bootMACAddress: `52:54:00:00:00:0${index + 1}`,
        bmc: { address: '', credentialsName: '' },
        consumerRef: {
          apiVersion: 'machine.openshift.io/v1beta1',
          kind: 'Machine',
          name: machineName(settings, node),
          namespace: MACHINE_NAMESPACE,
        },
      },
      status: hostStatus(now),
    }),
  );
}

export function hostStatus(now: Date, state = 'externally provisioned'): Record<string, unknown> {
  return {
    operationalStatus: 'OK',
    errorMessage: '',
    errorCount: 0,
    poweredOn: true,
    lastUpdated: seconds(now),
    provisioning: { ID: '', state },
    operationHistory: { register: { start: seconds(now), end: seconds(now) } },
  };
}
