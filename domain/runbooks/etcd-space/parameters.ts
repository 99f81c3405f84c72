import { toleranceOf } from '../../cluster/topology.ts';
import type { Plan, RunParameters } from '../../run/plan.ts';
import { listOf } from '../../text.ts';

export type EtcdSpacePlan = Plan<'EtcdSpace', EtcdSpaceParameters>;

export interface EtcdSpaceParameters extends RunParameters {
  clusterId: string;
  /** Every member that responds, in inventory order. IDs are as in `EtcdMember`. */
  members: { node: string; memberId: string }[];
  /** The masters whose member has failed, and is left as it is. */
  failed?: string[];
  /** By node, where it is not /var/lib/etcd. */
  dataDirectories?: Record<string, string>;
  /** The master through which the snapshot is taken. */
  executor: { node: string; memberId: string };
}

/** With one member, nothing serves requests during the defragmentation. */
export function hasOneMember({ members }: EtcdSpaceParameters): boolean {
  return members.length === 1;
}

/** Empty if all members respond, and the others serve while one is defragmented. */
export function specialRisks(params: EtcdSpaceParameters): string[] {
  const { members, failed } = params;
  if (!failed) return hasOneMember(params) ? [singleNodeDowntime] : [];
  return [
    `etcd on ${listOf(failed)} has failed, and needs its own repair after this one. If it returns with a full database, the alarm returns too.`,
    ...(toleranceOf(members.length + failed.length, members.length) > 0
      ? []
      : [
          'Downtime: the quorum needs every remaining member, so the API also stops serving reads while one is defragmented: about 3 s per GiB on a fast disk, minutes on a slow one. Running containers continue.',
        ]),
  ];
}

const singleNodeDowntime =
  'Downtime: this is the only etcd member, so the API also stops serving reads while it is defragmented: about 3 s per GiB on a fast disk, minutes on a slow one. Running containers continue.';

export interface SpaceActivityInput {
  cluster: string;
  pins: EtcdSpaceParameters;
}

/** The node scripts of EtcdSpace, by purpose. The approval covers all of them. */
export const spaceScripts = {
  read: 'read-members.sh',
  snapshot: 'snapshot-etcd.sh',
  measure: 'measure-etcd.sh',
  compact: 'compact-etcd.sh',
  defragment: 'defragment-etcd.sh',
  disarm: 'disarm-etcd.sh',
  hash: 'hash-etcd.sh',
} as const;
