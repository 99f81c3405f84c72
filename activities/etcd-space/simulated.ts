import { known, unknown } from '../../domain/cluster/reading.ts';
import {
  isFilledBy,
  largestOf,
  spaceForDefragmentation,
} from '../../domain/runbooks/etcd-space/disk-space.ts';
import { outlookOf } from '../../domain/runbooks/etcd-space/outlook.ts';
import type { EtcdSpaceParameters } from '../../domain/runbooks/etcd-space/parameters.ts';
import { sizeOf } from '../../domain/text.ts';
import { failure } from '../common/failure.ts';
import { saveSnapshot } from '../etcd-recovery/simulated.ts';
import { kindsIn, spaceOn } from '../simulator/etcd/database.ts';
import { leaderOf } from '../simulator/etcd/observe.ts';
import { serving } from '../simulator/etcd/operator.ts';
import { type EtcdModel, hasEtcd, requireEtcd } from '../simulator/etcd/state.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import type { SimulatedCluster } from '../simulator/state.ts';
import type { EtcdSpaceActivities } from './activities.ts';

/** Simulated EtcdSpace activities. Like the real ones, they check first, so they are idempotent. */
export function simulatedEtcdSpace(cluster: SimulatedCluster): EtcdSpaceActivities {
  return {
    measureEtcdSpace: async () => {
      const model = hasEtcd(cluster) ? cluster.model : {};
      return {
        members: Object.entries(cluster.nodes).map(([node, { sshReachable }]) => {
          const source = `ssh ${node}: measure-etcd.sh`;
          const space = sshReachable
            ? known(spaceOn(model, node), source)
            : unknown('Connection refused', source);
          return { node, space };
        }),
        kinds: known(kindsIn(model), 'etcd'),
      };
    },

    saveEtcdSnapshot: async ({ pins: params }) => saveSnapshot(requireAllMembers(cluster, params), params),

    compactEtcd: async ({ pins: params }) => {
      const { database } = requireAllMembers(cluster, params).model;
      if (!database || database.historyBytes === 0) return unchanged('There is no history to compact.');
      database.historyBytes = 0;
      return change(cluster, 'compact', 'Compacted the history of all objects.');
    },

    proveObjectsFit: async ({ pins: params }) => {
      const { model } = requireAllMembers(cluster, params);
      const space = spaceOn(model, params.executor.node);
      const { inUseBytes, quotaBytes } = space;
      const filled = `${sizeOf(inUseBytes)} of the ${sizeOf(quotaBytes)} quota is in use after compaction`;
      if (isFilledBy(inUseBytes, space))
        throw failure('LiveObjectsFill', `${filled}. Largest resource types: ${largestOf(kindsIn(model))}`);
      return unchanged(`${filled}.`);
    },

    defragmentNext: async ({ pins: params }) => {
      const etcd = requireAllMembers(cluster, params);
      const { database } = etcd.model;
      const [next, ...others] = toDefragment(etcd, params);
      if (!database || next === undefined)
        return { ...unchanged('No member needs defragmentation.'), done: true };
      const space = spaceOn(etcd.model, next);
      if (space.freeBytes < spaceForDefragmentation(space))
        throw failure(
          'PreconditionFailed',
          `${next} does not have enough space for defragmentation: ${sizeOf(space.freeBytes)} free`,
        );
      database.fileBytes[next] = space.inUseBytes;
      const sentence = `Defragmented ${next} from ${sizeOf(space.fileBytes)} to ${sizeOf(space.inUseBytes)}.`;
      return { ...change(cluster, `defragment ${next}`, sentence), done: others.length === 0 };
    },

    disarmNoSpace: async ({ pins: params }) => {
      const { model } = requireAllMembers(cluster, params);
      if (model.alarms === undefined) return unchanged('No NOSPACE alarm is active.');
      const full = params.members.find(({ node }) => isFull(model, node));
      if (full)
        throw failure('PreconditionFailed', `the database on ${full.node} has reached its quota again`);
      model.alarms = undefined;
      return change(cluster, 'disarm', 'Disarmed the NOSPACE alarm.');
    },

    proveSpace: async ({ pins: params }) => {
      const { model } = requireAllMembers(cluster, params);
      if (model.alarms) throw failure('NotYetHealthy', `the ${model.alarms} alarm is active`);
      const postconditions = [
        'no member reports an alarm',
        'etcd commits writes',
        'all members have the same hash',
      ];
      const space = spaceOn(model, params.executor.node);
      const outlook = outlookOf({ space, kinds: kindsIn(model) }, cluster);
      return { changed: false, sentence: `${postconditions.join('; ')}.`, proofs: postconditions, outlook };
    },
  };
}

/** Every action requires all members in the plan to respond. */
function requireAllMembers(cluster: SimulatedCluster, { members }: EtcdSpaceParameters): EtcdModel {
  const etcd = requireEtcd(cluster);
  const unresponsive = members.find(({ node, memberId }) => serving(etcd, node)?.id !== memberId);
  if (!unresponsive) return etcd;
  const because = `member ${unresponsive.memberId} on ${unresponsive.node} does not respond, so no other member is changed`;
  throw failure('PreconditionFailed', because);
}

/** The leader goes last. */
function toDefragment(etcd: EtcdModel, { members }: EtcdSpaceParameters): string[] {
  const fragmented = members.filter(({ node }) => {
    const { fileBytes, inUseBytes } = spaceOn(etcd.model, node);
    return fileBytes > inUseBytes;
  });
  const leads = ({ memberId }: (typeof members)[number]) => Number(memberId === leaderOf(etcd)?.id);
  return fragmented.toSorted((one, other) => leads(one) - leads(other)).map(({ node }) => node);
}

function isFull(model: EtcdModel['model'], node: string): boolean {
  const { fileBytes, quotaBytes } = spaceOn(model, node);
  return fileBytes >= quotaBytes;
}
