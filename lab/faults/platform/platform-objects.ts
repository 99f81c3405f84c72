import { hasOperators } from '../../../lib/lab-variants.ts';
import type { Lab } from '../../handle.ts';
import { ETCD, type EtcdResource } from '../../operator/own-status.ts';
import { seconds, withCondition, withConditions } from '../../operator/rules/conditions.ts';
import { PROFILES } from '../../operator/rules/profiles.ts';
import { OVERRIDE } from '../../operator/rules/quorum-guard.ts';
import { type Condition, type ReportedCondition, verdict } from '../../operator/rules/types.ts';
import { CLUSTER_VERSIONS, clusterVersionStatus } from '../../platform/objects/cluster.ts';
import { machineConfigPools } from '../../platform/objects/machines.ts';
import { collection } from '../../platform/objects/object.ts';
import { setRelease } from '../../platform/release.ts';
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
  const [master] = machineConfigPools(now);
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
