import type { Difference, MasterDifferences } from '../../../domain/cluster/host/differences.ts';
import type { ContainerState } from '../../../domain/cluster/host/programs.ts';
import type { BlockingUnit } from '../../../domain/cluster/kubelet/evidence.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { containerOf, crash, hostOf, logError, programsOf } from '../hosts.ts';
import { kubeletOf, masterOf, masters, nodeOf, observedAt, secondsAfter } from '../observations.ts';
import type { Fault } from './faults.ts';
import { becomesUnresponsive, throughMaster } from './nodes.ts';
import { configurationAt } from './outage.ts';

const down = known({ healthy: false, detail: 'connection refused' }, 'ssh');

export const blocker: BlockingUnit = {
  blocks: 'kubelet.service',
  name: 'ovs-configuration.service',
  state: 'waiting',
  error: 'no default route',
};

export const storageError =
  'failed to mount container in pod sandbox: readlink /var/lib/containers/storage/overlay/l: invalid argument';

export const registries = '/etc/containers/registries.conf';

export const driftError = `unexpected on-disk state validating against rendered-master-a: content mismatch for file "${registries}"`;

/** RHCOS does not enable CRI-O's unit. */
export function withConfiguration(observation: Observation, node = 'master-1'): void {
  const rest = configurationAt(masterOf(observation, node).address);
  const runtime = { unitFile: 'disabled', configFile: '/etc/crio/crio.conf' };
  hostOf(observation, node).configuration = {
    ...rest,
    kubelet: { unitFile: 'enabled' },
    runtime,
    manifests: [],
    swap: [],
  };
}

export function stopComponents(observation: Observation, node = 'master-1'): void {
  const master = masterOf(observation, node);
  master.etcd = master.apiServer = down;
}

/** After a boot, neither the kubelet nor the runtime of master-1 has started. */
export function blockUnits(observation: Observation, unit = blocker): void {
  const stopped = { activeState: 'inactive', subState: 'dead' };
  const kubelet = Object.assign(kubeletOf(observation, 'master-1'), { blocker: unit, healthz: 'refused' });
  const { units } = hostOf(observation);
  for (const one of [kubelet.unit, units.kubelet, units.runtime]) Object.assign(one, stopped);
  delete programsOf(observation).containers;
  withConfiguration(observation);
  stopComponents(observation);
  becomesUnresponsive(observation);
}

/** The node's containers keep running, and all its images are available. */
export function failSandboxes(observation: Observation, error = storageError, node = 'master-1'): void {
  const message = `Failed to create sandbox for pod: ${error} pod="openshift-etcd/etcd-${node}"`;
  logError(observation, 'kubelet', message, { node });
  withConfiguration(observation, node);
  masterOf(observation, node).unavailableImages = known([], 'check-images.sh');
}

function failContainer(observation: Observation, error: string): void {
  const message = `container etcd start failed in pod etcd-master-1_openshift-etcd: CreateContainerError: ${error}`;
  logError(observation, 'kubelet', message);
  Object.assign(containerOf(observation, 'etcd'), { running: false, startedAt: undefined });
  masterOf(observation, 'master-1').etcd = down;
}

export function degradePool(observation: Observation, degraded: string): void {
  const pool = { name: 'master', updating: true, since: secondsAfter(observedAt, -9000), degraded };
  observation.platform.pools = known([pool], 'GET pools');
}

export function drifted(fields: Partial<Difference> = {}): Difference {
  return {
    id: 'drifted',
    path: registries,
    sha256: 'now',
    readBy: ['runtime'],
    reference: 'machine config',
    change: 'changed',
    found: ['a'],
    expected: ['b'],
    correction: 'the file is restored',
    ...fields,
  };
}

export function differencesOf(...items: Difference[]): MasterDifferences {
  return { items, machineConfig: { name: 'rendered-master-a', files: [registries] } };
}

function failEndpointPod(
  observation: Observation,
  nodes: string[],
  change: Partial<ContainerState> = {},
): void {
  const lastExit = { code: 1, reason: 'Error', at: observedAt, error: 'no interface has the virtual IP' };
  const state = {
    namespace: 'openshift-kni-infra',
    name: 'keepalived',
    running: false,
    restarts: 4,
    lastExit,
  };
  for (const node of nodes)
    programsOf(observation, node).containers!.push({ ...state, pod: `keepalived-${node}`, ...change });
}

/** Faults in the layer between systemd and OpenShift's static pods, and states that resemble them. */
export const rhcosFaults: Fault[] = [
  [
    'the runtime waits for a unit while the kubelet runs',
    ['UnitBlocked on master-1', 'ContainerRuntimeHung on master-1 < UnitBlocked on master-1'],
    (_, kubelet) =>
      Object.assign(kubelet, { runtime: 'silent', blocker: { ...blocker, blocks: 'crio.service' } }),
    /ovs-configuration.service.*no default route/,
  ],
  ["CRI-O's unit is disabled", [], (observation) => withConfiguration(observation)],
  [
    "CRI-O's storage is damaged, so etcd's container cannot be created",
    [
      'ContainerRuntimeFailing on master-1',
      'EtcdMemberUnhealthy on master-1 < ContainerRuntimeFailing on master-1',
    ],
    (observation) => failContainer(observation, storageError),
    /readlink/,
  ],
  [
    "only etcd's container cannot be created, for another reason",
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => failContainer(observation, 'executable file not found'),
  ],
  [
    'the OCI runtime refuses every container',
    [
      'ContainerRuntimeFailing on master-1',
      'EtcdMemberUnhealthy on master-1 < ContainerRuntimeFailing on master-1',
      'ApiServerUnhealthy on master-1 < ContainerRuntimeFailing on master-1',
      'StaticPodFailing on master-1 < ContainerRuntimeFailing on master-1',
      'StaticPodFailing on master-1 < ContainerRuntimeFailing on master-1',
    ],
    (observation) => {
      failContainer(observation, 'runc create failed');
      stopComponents(observation);
      programsOf(observation).containers = [];
    },
    /runc create failed/,
  ],
  [
    'the pool reports drift on a master',
    ['ConfigurationStuck on master-1'],
    (observation) => degradePool(observation, `Node master-1 is reporting: "${driftError}"`),
    /registries.conf/,
  ],
  [
    "two masters have drifted, and the pool's message names only one",
    ['ConfigurationStuck on master-0', 'ConfigurationStuck on master-2'],
    (observation) => {
      degradePool(observation, `Node master-0 is reporting: "${driftError}"`);
      nodeOf(observation, 'master-2').machineConfig = { current: 'a', desired: 'a', error: driftError };
    },
  ],
  [
    'a master cannot be drained',
    ['ConfigurationStuck'],
    (observation) => degradePool(observation, 'Node master-1 is reporting: "failed to drain node"'),
  ],
  [
    'keepalived crashes on one master',
    ['EndpointPodFailing on master-1'],
    (observation) => failEndpointPod(observation, ['master-1']),
    /virtual IP/,
  ],
  [
    'keepalived crashes on every master',
    ['EndpointPodFailing', 'ApiEndpointDown < EndpointPodFailing'],
    (observation) => failEndpointPod(throughMaster(observation), [...masters]),
  ],
  [
    "keepalived crashes on one master, which does not explain that master's API server",
    ['ApiServerUnhealthy on master-1', 'EndpointPodFailing on master-1'],
    (observation) => {
      failEndpointPod(observation, ['master-1']);
      crash(observation, 'kube-apiserver', 'unknown flag');
      masterOf(observation, 'master-1').apiServer = down;
    },
  ],
  [
    'keepalived has restarted once',
    [],
    (observation) => failEndpointPod(observation, ['master-1'], { running: true, restarts: 1 }),
  ],
  [
    "a site's own keepalived crashes",
    [],
    (observation) => failEndpointPod(observation, ['master-1'], { namespace: 'site' }),
  ],
];
