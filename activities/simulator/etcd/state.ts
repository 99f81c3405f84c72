import type { OperatorKind } from '../../../domain/cluster/etcd/operator/kind.ts';
import type {
  MachineSet,
  MasterMachine,
} from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { failure } from '../../common/failure.ts';
import { addressOf, clusterId, memberIds } from '../observations/etcd.ts';
import type { SimulatedCluster } from '../state.ts';
import type { SimulatedDatabase } from './database.ts';

/**
 * etcd and its operator as plain data. Time advances in ticks of about five seconds: one per observation, and as many
 * as fit in a waiting activity's timeout. Nothing depends on a clock, so tests are deterministic.
 */
export interface SimulatedEtcd {
  kind: OperatorKind;
  /** The OpenShift release. */
  version: string;
  clusterId: string;
  /** The time of etcd's last write, if it has lost quorum. It must stay constant, because a plan's digest covers it. */
  lastWriteAt?: string;
  members: SimulatedMember[];
  /** In the inventory's order. */
  masters: Record<string, SimulatedMaster>;
  /** By revision: the addresses of the masters in its pods. */
  revisions: Record<number, Record<string, string>>;
  latest: number;
  /** The addresses for the next revision. Undefined when nothing has changed. */
  wanted?: Record<string, string>;
  forceReason: string;
  managed: boolean;
  paused: { name: string; by?: string }[];
  snapshots: string[];
  copies: string[];
  /** By run: the progress of its quorum restore. */
  restores?: Record<string, 'prepared' | 'started' | 'aborted'>;
  alarms: 'NOSPACE' | 'CORRUPT' | undefined;
  /** Defaults to a healthy database. */
  database?: SimulatedDatabase;
  upgrading: boolean;
  /** An active ControlPlaneMachineSet. */
  machineSet?: SimulatedMachineSet;
  /** How many ticks each reaction takes. */
  lag: { revision: number; installer: number; join: number; machine: number | 'never' };
  /** Ticks that each reaction has waited so far. */
  counters: Record<string, number>;
  nextId: number;
}

export interface SimulatedMachineSet {
  set: MachineSet;
  machines: MasterMachine[];
  /** The provider fails to create instances, with this error. */
  providerError?: string;
}

export interface SimulatedMember {
  id: string;
  name: string;
  address: string;
  learner: boolean;
  started: boolean;
}

export interface SimulatedMaster {
  address: string;
  /** In the Machine's status. */
  machine: string;
  revision: number;
  /** `aside`: quarantined by a run. */
  data: 'sound' | 'lost' | 'corrupt' | 'aside';
  /** The member that the data belongs to. */
  memberId: string;
  /** The address in the three certificates, and in their copies. */
  secrets: string;
  inAllCerts: string;
  /** The certificate files on the node. */
  files: 'usable' | 'key-mismatch';
  manifest: 'present' | 'differs' | 'quarantined';
  kubelet: 'well' | 'unauthenticated';
  ready: boolean;
  ssh: boolean;
  /** By run: the data that it quarantined. */
  quarantine: Record<string, 'lost' | 'corrupt' | 'sound'>;
  /** How many Raft entries the member is behind. */
  behind: number;
  /** etcd is not running, with no visible cause. */
  stopped: boolean;
  /** The pod has just started and has not failed yet. */
  restarting: boolean;
}

export interface EtcdModel extends SimulatedCluster {
  model: SimulatedEtcd;
}

export function hasEtcd(cluster: SimulatedCluster): cluster is EtcdModel {
  return 'model' in cluster;
}

export function requireEtcd(cluster: SimulatedCluster): EtcdModel {
  if (hasEtcd(cluster)) return cluster;
  throw failure('PreconditionFailed', `${cluster.name} has no etcd operator`);
}

export interface EtcdModelOptions {
  kind?: OperatorKind;
  masters?: string[];
}

const releases: Record<OperatorKind, string> = {
  'all-gated': '4.16.21',
  'copies-gated': '4.17.9',
  'revision-gated': '4.20.3',
};

/** The same cluster with healthy members, settled at revision 2. */
export function withEtcd<T extends SimulatedCluster>(
  cluster: T,
  { kind = 'revision-gated', masters = Object.keys(cluster.nodes) }: EtcdModelOptions = {},
): T & EtcdModel {
  const members = masters.map((name, index) => ({
    id: memberIds[index] ?? '',
    name,
    address: addressOf(index),
  }));
  const model: SimulatedEtcd = {
    kind,
    version: releases[kind],
    clusterId,
    members: members.map((member) => ({ ...member, learner: false, started: true })),
    masters: Object.fromEntries(members.map(({ id, name, address }) => [name, healthyMaster(address, id)])),
    revisions: { 2: Object.fromEntries(members.map(({ name, address }) => [name, address])) },
    latest: 2,
    forceReason: '',
    managed: true,
    paused: [{ name: 'masters' }],
    snapshots: [],
    copies: [],
    alarms: undefined,
    upgrading: false,
    lag: { revision: 2, installer: 3, join: 1, machine: 0 },
    counters: {},
    nextId: 1,
  };
  return { ...cluster, model };
}

function healthyMaster(address: string, memberId: string): SimulatedMaster {
  return {
    address,
    machine: address,
    revision: 2,
    data: 'sound',
    memberId,
    secrets: address,
    inAllCerts: address,
    files: 'usable',
    manifest: 'present',
    kubelet: 'well',
    ready: true,
    ssh: true,
    quarantine: {},
    behind: 0,
    stopped: false,
    restarting: false,
  };
}

export function etcdMasterIn({ model }: EtcdModel, name: string): SimulatedMaster {
  const master = model.masters[name];
  if (!master) throw new Error(`the model has no master ${name}`);
  return master;
}
