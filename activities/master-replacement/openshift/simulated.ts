import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, valueOf } from '../../../domain/cluster/reading.ts';
import {
  operatorNeeds,
  verifyNewMember,
} from '../../../domain/runbooks/master-replacement/openshift/new-member.ts';
import type { ProvisionObservation } from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import type { ProvisionInput } from '../../../domain/runbooks/master-replacement/openshift/parameters.ts';
import {
  checkNewNode,
  checkOldNodeGone,
} from '../../../domain/runbooks/master-replacement/openshift/waits.ts';
import { failure } from '../../common/failure.ts';
import { etcdObservationOf } from '../../simulator/etcd/observe.ts';
import { tick } from '../../simulator/etcd/operator.ts';
import { etcdMasterIn, type EtcdModel } from '../../simulator/etcd/state.ts';
import { change, unchanged } from '../../simulator/kubelet/actions.ts';
import { etcdMaster, knownValue } from '../../simulator/observations/etcd.ts';
import type { ProvisionActivities } from './activities.ts';
import { outcomeOf } from './progress.ts';
import { createMissingMachine, finishDeletions, startNewMaster } from './simulated-set.ts';

const maxTicks = 100;

export function provisionObservationOf(
  { masters }: EtcdObservation,
  { model: { machineSet } }: EtcdModel,
): ProvisionObservation {
  const nodes = masters.flatMap(({ name, node }) => (node.known ? { name, ...node.value } : []));
  const machines = masters.flatMap(({ machine }) => {
    const own = valueOf(machine);
    return own?.state === 'present' ? { name: own.name, uid: `uid-${own.name}` } : [];
  });
  const source = 'read-machine-set.sh';
  return {
    machineSet: known(machineSet ? 'Active' : 'absent', source),
    ...(machineSet && { activeSet: known(machineSet.set, source) }),
    registered: known({ nodes, machines: machineSet?.machines ?? machines }, 'GET nodes and machines'),
  };
}

/** MasterReplacement on OpenShift. The simulated person acts at once, and reuses the name and address. */
export function simulatedProvisioning(load: () => EtcdModel, clock: () => Date): ProvisionActivities {
  const observe = () => etcdObservationOf(load(), clock());
  const oldMachineOf = ({ pins: params }: ProvisionInput) =>
    load().model.machineSet?.machines.find(({ uid }) => uid === params.oldMachine?.uid);
  return {
    isOldMachineDeleted: async (input) => oldMachineOf(input)?.isDeleting ?? true,
    async deleteOldMachine(input) {
      const machine = oldMachineOf(input);
      if (!machine || machine.isDeleting) return unchanged('The Machine was already deleted.');
      machine.isDeleting = true;
      return change(load(), `delete machine ${machine.name}`, `Deleted Machine ${machine.name}.`);
    },
    async removeEtcdHook(input) {
      const machine = oldMachineOf(input);
      if (!machine?.hasEtcdHook) return unchanged('The etcd hook was already removed.');
      machine.hasEtcdHook = false;
      return change(load(), `remove hook of ${machine.name}`, `Removed the etcd hook from ${machine.name}.`);
    },
    async awaitOldNodeGone({ pins: params }) {
      const { machineSet } = load().model;
      if (!machineSet) return true;
      finishDeletions(machineSet);
      return outcomeOf(checkOldNodeGone({ nodes: [], machines: machineSet.machines }, params));
    },
    async retireOldNode({ pins: { target } }) {
      const master = etcdMasterIn(load(), target.node);
      if (master.secrets === '') return unchanged('The Secrets are already deleted.');
      master.secrets = '';
      return change(load(), `delete secrets of ${target.node}`, `Deleted the Secrets of ${target.node}.`);
    },
    async awaitNewNode({ pins: params }) {
      const [cluster, name] = [load(), params.target.node];
      const { machineSet } = cluster.model;
      if (machineSet) {
        finishDeletions(machineSet);
        createMissingMachine(cluster, machineSet, name);
        const { registered } = provisionObservationOf(observe(), cluster);
        return outcomeOf(checkNewNode(knownValue(registered), params));
      }
      if (etcdMasterIn(cluster, name).stopped) startNewMaster(cluster, name);
      return { name, ...knownValue(etcdMaster(observe(), name).node) };
    },
    async prepareNewMember(input) {
      const needs = operatorNeeds(observe(), input);
      if (typeof needs === 'string') throw failure('PreconditionFailed', needs);
      return {
        ...unchanged('The operator has no outdated certificates.'),
        needsRevision: needs.needsRevision,
      };
    },
    async verifyNewMember(input) {
      for (let ticks = 0; ; ticks++) {
        const result = verifyNewMember(observe(), input);
        if (result.missing.length === 0) return result;
        if (ticks === maxTicks) throw failure('NotYetHealthy', result.missing.join('; '));
        tick(load());
      }
    },
  };
}
