import type { ReplacementParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { bindToMachine, installFiles, type MachineInput } from '../cluster/new-machine/access.ts';
import { bindTo, bindToCluster, type ClusterRegistry } from '../common/cluster-registry.ts';
import { type InspectInput, inspectReplacement } from './inspect.ts';
import { type JoinActivityInput, joinMaster, rollBackJoin } from './join.ts';
import { awaitOldMachine, fenceOldMachine, removeMaster } from './old-machine.ts';
import { createProvisionActivities } from './openshift/activities.ts';
import { type RecordInput, recordMaster, type SaveMaster } from './record-master.ts';
import { exportApproved, filesIn } from './source.ts';

export type ReplacementInput = MachineInput<ReplacementParameters>;

export function createReplacementActivities(registry: ClusterRegistry, save: SaveMaster) {
  const onMachine = bindToMachine(registry);
  const onMasters = bindTo(registry, ({ cluster, pins: { scripts } }: ReplacementInput) => ({
    cluster,
    scripts,
  }));
  return {
    ...createProvisionActivities(registry),
    inspectReplacement: bindToCluster(registry)((access, input: InspectInput) =>
      inspectReplacement(registry, access, input),
    ),
    removeMaster: onMasters((access, { pins: params }) => removeMaster(access, params)),
    recordMaster: onMasters((access, input: RecordInput) => recordMaster(access, input, save)),
    /**
     * Reads and installs the keys in one activity, so that they are only in the worker's memory and never in the
     * history.
     */
    copySharedFiles: onMachine(async (access, { pins: params }: JoinActivityInput) => {
      const values = await exportApproved(access, params, 'keys');
      return await installFiles(
        access,
        params,
        await filesIn(values, 'keys'),
        await filesIn(values, 'settings'),
      );
    }),
    joinMaster: onMachine(joinMaster),
    rollBackJoin: onMachine(rollBackJoin),
    awaitOldMachine: onMasters((access, { pins: params }) => awaitOldMachine(registry, access, params)),
    fenceOldMachine: onMasters((access, { pins: params }) => fenceOldMachine(registry, access, params)),
  };
}

export type ReplacementActivities = ReturnType<typeof createReplacementActivities>;
