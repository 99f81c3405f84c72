import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, valueOf } from '../../../domain/cluster/reading.ts';
import {
  operatorNeeds,
  verifyNewMember,
} from '../../../domain/runbooks/master-replacement/openshift/new-member.ts';
import type { ProvisionObservation } from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { failure } from '../../common/failure.ts';
import { etcdObservationOf } from '../../simulator/etcd/observe.ts';
import { tick } from '../../simulator/etcd/operator.ts';
import { etcdMasterIn, type EtcdModel } from '../../simulator/etcd/state.ts';
import { change, unchanged } from '../../simulator/kubelet/actions.ts';
import { etcdMaster, knownValue } from '../../simulator/observations/etcd.ts';
import { healthyNode } from '../../simulator/state.ts';
import type { ProvisionActivities } from './activities.ts';

const maxTicks = 100;

export function provisionObservationOf({ masters }: EtcdObservation): ProvisionObservation {
  const nodes = masters.flatMap(({ name, node }) => (node.known ? { name, ...node.value } : []));
  const machines = masters.flatMap(({ machine }) => {
    const own = valueOf(machine);
    return own?.state === 'present' ? { name: own.name, uid: `uid-${own.name}` } : [];
  });
  return {
    machineSet: known('absent', 'read-machine-set.sh'),
    registered: known({ nodes, machines }, 'GET nodes and machines'),
  };
}

/** MasterReplacement on OpenShift. The simulated person acts at once, and reuses the name and address. */
export function simulatedProvisioning(load: () => EtcdModel, clock: () => Date): ProvisionActivities {
  const observe = () => etcdObservationOf(load(), clock());
  return {
    awaitOldNodeGone: async () => true,
    async retireOldNode({ pins: { target } }) {
      const master = etcdMasterIn(load(), target.node);
      if (master.secrets === '') return unchanged('The Secrets are already deleted.');
      master.secrets = '';
      return change(load(), `delete secrets of ${target.node}`, `Deleted the Secrets of ${target.node}.`);
    },
    async awaitNewNode({ pins }) {
      const name = pins.target.node;
      const master = etcdMasterIn(load(), name);
      if (master.stopped) {
        Object.assign(master, {
          stopped: false,
          ready: true,
          ssh: true,
          kubelet: 'well',
          data: 'lost',
          revision: 0,
        });
        load().nodes[name] = healthyNode();
      }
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
