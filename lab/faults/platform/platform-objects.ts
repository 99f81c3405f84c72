import { hasOperators } from '../../../lib/lab-variants.ts';
import type { Lab } from '../../handle.ts';
import { ETCD, type EtcdResource } from '../../operator/own-status.ts';
import { seconds, withCondition, withConditions } from '../../operator/rules/conditions.ts';
import { PROFILES } from '../../operator/rules/profiles.ts';
import { OVERRIDE } from '../../operator/rules/quorum-guard.ts';
import { type Condition, type ReportedCondition, verdict } from '../../operator/rules/types.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import {
  CLUSTER_OPERATOR_NAMES,
  CLUSTER_OPERATORS,
  CLUSTER_VERSIONS,
  clusterVersionStatus,
  versionsOf,
} from '../../platform/objects/cluster.ts';
import { HOSTS, hostStatus, machineConfigPools } from '../../platform/objects/machines.ts';
import { collection } from '../../platform/objects/object.ts';
import { makeCordonedWorker, removeWorker } from '../../platform/workers.ts';
import { MASTERS } from '../../settings.ts';
import type { Fault } from '../fault.ts';
import { platformState } from '../shared/platform-state.ts';

const INFRASTRUCTURE = `${collection('Infrastructure')}/cluster/status`;
const MASTER_POOL = `${collection('MachineConfigPool')}/master/status`;

/** Cluster-wide platform states that break nothing but make a recovery wait or refuse. */
export const platformStates: readonly Fault[] = [
  platformState({
    name: 'operator-unmanaged',
    sentence: 'The etcd operator is set to Unmanaged.',
    symptom: 'etcds/cluster has managementState Unmanaged; the operator takes no action.',
    heal: 'Set it to Managed.',
    to: ({ api }) => api.send('PATCH', ETCD, { spec: { managementState: 'Unmanaged' } }),
    back: ({ api }) => api.send('PATCH', ETCD, { spec: { managementState: 'Managed' } }),
  }),
  platformState({
    name: 'override-foreign',
    sentence: "The override that disables the etcd operator's quorum guard was set outside of cpr.",
    symptom: `etcds/cluster has ${OVERRIDE} in unsupportedConfigOverrides, with no record of its owner.`,
    heal: 'Remove the key, and the field if it is then empty.',
    to: ({ api }) => api.send('PATCH', ETCD, { spec: { unsupportedConfigOverrides: { [OVERRIDE]: true } } }),
    back: removeOverride,
  }),
  platformState({
    name: 'upgrade-in-progress',
    sentence: 'The cluster is upgrading to another release.',
    symptom: 'ClusterVersion reports Progressing, and its latest history entry is Partial.',
    heal: 'Report the original release as installed.',
    to: upgrade,
    back: (lab) => setRelease(lab, releaseOf(lab)),
  }),
  platformState({
    name: 'release-unknown',
    sentence: 'The cluster is on release 4.13, whose etcd operator behavior has not been measured.',
    symptom: 'ClusterVersion reports 4.13.9.',
    heal: 'Report the original release again.',
    to: (lab) => setRelease(lab, '4.13.9'),
    back: (lab) => setRelease(lab, releaseOf(lab)),
  }),
  platformState({
    name: 'machine-config-updating',
    sentence: 'The master pool is rolling out a machine configuration.',
    symptom: 'MachineConfigPool master reports Updating.',
    heal: 'Report the rollout as complete.',
    to: ({ api }) => api.send('PATCH', MASTER_POOL, { status: poolStatus('True') }),
    back: ({ api }) => api.send('PATCH', MASTER_POOL, { status: poolStatus('False') }),
  }),
  platformState({
    name: 'topology-single',
    sentence: 'The cluster reports a single-node control plane.',
    symptom: 'Infrastructure reports controlPlaneTopology SingleReplica.',
    heal: 'Report HighlyAvailable again.',
    to: ({ api }) => api.send('PATCH', INFRASTRUCTURE, topology('SingleReplica')),
    back: ({ api }) => api.send('PATCH', INFRASTRUCTURE, topology('HighlyAvailable')),
  }),
];

async function removeOverride({ api }: Lab): Promise<void> {
  const overrides = (await api.get<EtcdResource>(ETCD)).spec?.unsupportedConfigOverrides;
  const others = Object.keys(overrides ?? {}).filter((key) => key !== OVERRIDE);
  const left = others.length === 0 ? null : { [OVERRIDE]: null };
  await api.send('PATCH', ETCD, { spec: { unsupportedConfigOverrides: left } });
}

function releaseOf({ platform }: Lab): string {
  if (!hasOperators(platform)) throw new Error('This lab has no release.');
  return PROFILES[platform].version;
}

async function upgrade(lab: Lab): Promise<void> {
  const release = releaseOf(lab);
  const next = release.replace(/\d+$/, '99');
  const now = new Date();
  const { desired } = clusterVersionStatus(next, now);
  const { history, conditions, ...rest } = clusterVersionStatus(release, now);
  const partialUpdate = {
    ...(desired as object),
    state: 'Partial',
    startedTime: seconds(now),
    completionTime: null,
  };
  const progressing: ReportedCondition = {
    type: 'Progressing',
    status: 'True',
    message: `Working towards ${next}: 106 of 903 done (11% complete)`,
  };
  const status = {
    ...rest,
    desired,
    history: [{ ...partialUpdate, verified: true }, ...(history as object[])],
    conditions: withCondition(conditions as Condition[], progressing, seconds(now)),
  };
  await lab.api.send('PATCH', `${CLUSTER_VERSIONS}/version/status`, { status });
}

/** Updating: one of three masters has the new configuration, and the second is being updated. */
function poolStatus(updating: 'True' | 'False'): object {
  const now = new Date();
  const [master] = machineConfigPools(MASTERS, now);
  const settled = master?.body.status as { conditions: Condition[] };
  if (updating === 'False') return settled;
  const reports = [
    verdict('Updated', 'False', '', ''),
    verdict('Updating', 'True', '', 'All nodes are updating to rendered-master-next'),
  ];
  const conditions = withConditions(settled.conditions, reports, now);
  return { ...settled, conditions, updatedMachineCount: 1, readyMachineCount: 1, unavailableMachineCount: 1 };
}

function topology(controlPlaneTopology: string): object {
  return { status: { controlPlaneTopology } };
}

/** ClusterVersion and the ClusterOperators then report `release` as installed; nothing else changes. */
export async function setRelease({ api }: Lab, release: string): Promise<void> {
  await api.send('PATCH', `${CLUSTER_VERSIONS}/version/status`, {
    status: clusterVersionStatus(release, new Date()),
  });
  for (const name of CLUSTER_OPERATOR_NAMES) {
    const status = { versions: versionsOf(name, release) };
    await api.send('PATCH', `${CLUSTER_OPERATORS}/${name}/status`, { status });
  }
}

/** Distinct from the real worker node of `lab up --worker`. */
const WORKER = 'worker-9';
const TWO_HOURS_MS = 2 * 3600_000;

export const hostStates: readonly Fault[] = [
  platformState({
    name: 'host-inspecting',
    sentence:
      "The node's BareMetalHost has been inspecting for two hours; inspection normally takes minutes.",
    symptom: 'The host is in state inspecting, with no error; the provisioning service is waiting for it.',
    heal: 'Report the host as provisioned again.',
    to: ({ api }, node) => {
      const now = new Date();
      const inspect = { start: seconds(new Date(now.getTime() - TWO_HOURS_MS)), end: null };
      const status = { ...hostStatus(now, 'inspecting'), operationHistory: { inspect } };
      return api.send('PATCH', `${HOSTS}/${node}/status`, { status });
    },
    back: ({ api }, node) => {
      const operationHistory = { inspect: { start: null, end: null } };
      return api.send('PATCH', `${HOSTS}/${node}/status`, {
        status: { ...hostStatus(new Date()), operationHistory },
      });
    },
  }),
  platformState({
    name: 'worker-cordoned',
    sentence: 'A worker node is cordoned, as for maintenance; this is not a failure.',
    symptom: `The Node ${WORKER} is Ready but unschedulable.`,
    heal: 'Remove the worker node.',
    to: ({ api }) => makeCordonedWorker(api, WORKER),
    back: ({ api }) => removeWorker(api, WORKER),
  }),
];

export const machineStatusStuck = platformState({
  name: 'machine-status-stuck',
  sentence: "Machines no longer sync their nodes' addresses, as when the provider does not detect a change.",
  symptom:
    "After an address change the Machine keeps the old address: the etcd operator adds no member for the node, and the kubelet's " +
    'new serving certificate stays unsigned.',
  heal: 'Resume syncing addresses to the Machines.',
  to: async ({ settings }) => changeDelays(settings, { machineFollowsAfterSeconds: 'never' }),
  back: async ({ settings }) => resetDelays(settings, 'machineFollowsAfterSeconds'),
});
