import { parseClusterOperator } from '../../../activities/cluster/platform/parse-operators.ts';
import type { EtcdAlarm } from '../../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { knownValue } from '../etcd/observations.ts';
import {
  apiUnreachable,
  masterOf,
  masters,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../observations.ts';
import type { Fault } from './faults.ts';

/** Faults that affect etcd as a whole. */
export const etcdFaults: Fault[] = [
  ['etcd is out of space', ['EtcdOutOfSpace'], (observation) => raise(observation, 'NOSPACE')],
  [
    'etcd has been out of space for ten minutes',
    [
      'EtcdOutOfSpace',
      'SignerDown < EtcdOutOfSpace',
      ...masters.map((name) => `NodeNotReady on ${name} < EtcdOutOfSpace`),
    ],
    (observation) => {
      raise(observation, 'NOSPACE');
      nothingIsWritten(observation);
    },
  ],
  [
    'writes fail without an alarm',
    [
      'WritesRefused',
      'SignerDown < WritesRefused',
      ...masters.map((name) => `NodeNotReady on ${name} < WritesRefused`),
    ],
    nothingIsWritten,
  ],
  [
    'the members have different data',
    ['EtcdDataInconsistent'],
    (observation) => raise(observation, 'CORRUPT'),
  ],
  ['a member formed a separate cluster', ['EtcdSplit on master-1'], formsOwnCluster],
  [
    'a separate cluster has the same IDs, as after two restores',
    ['EtcdSplit on master-1'],
    (observation) => {
      const { self } = viewOf(observation, 'master-0');
      formsOwnCluster(observation);
      knownValue(viewOf(observation, 'master-1').self).clusterId = knownValue(self).clusterId;
    },
  ],
  [
    'a member started an empty cluster while the other two are down',
    ['EtcdStartedEmpty', 'EtcdMemberUnhealthy on master-0', 'EtcdMemberUnhealthy on master-2'],
    (observation) => {
      formsOwnCluster(observation);
      viewOf(observation, 'master-1').isEmpty = true;
      for (const name of ['master-0', 'master-2']) stopped(observation, name);
    },
  ],
  [
    'a member started an empty cluster while the other two serve',
    ['EtcdSplit on master-1'],
    (observation) => {
      formsOwnCluster(observation);
      viewOf(observation, 'master-1').isEmpty = true;
    },
  ],
  [
    "the endpoint leads to the API server of an empty cluster, which rejects cpr's token",
    ['EtcdSplit on master-1', 'ApiUnreachable < EtcdSplit on master-1'],
    (observation) => {
      formsOwnCluster(observation);
      viewOf(observation, 'master-1').isEmpty = true;
      observation.api = unknown('GET /version: 401 Unauthorized', '', 'ApiForbidden');
    },
  ],
  [
    'the endpoint leads only some requests to the API server of an empty cluster',
    ['EtcdSplit on master-1', 'ApiRequestsFailing < EtcdSplit on master-1'],
    (observation) => {
      formsOwnCluster(observation);
      viewOf(observation, 'master-1').isEmpty = true;
      observation.workers = unknown('GET /api/v1/nodes: 401 Unauthorized', '', 'ApiForbidden');
    },
  ],
  [
    'two of three members are down',
    [
      'EtcdQuorumLost',
      ...masters.map((name) => `ApiServerUnhealthy on ${name} < EtcdQuorumLost`),
      'ApiUnreachable < EtcdQuorumLost',
    ],
    quorumLost,
  ],
  [
    'two masters are off, and the member on the third has no leader',
    [
      'EtcdQuorumLost',
      'NodeUnreachable on master-1',
      'NodeUnreachable on master-2',
      'ApiUnreachable < EtcdQuorumLost',
    ],
    (observation) => {
      unreachableBySsh(unreachableBySsh(apiUnreachable(observation), 'master-1'), 'master-2');
      leaderless(observation, 'master-0');
    },
  ],
  [
    'two of three members are down, and the API still responds from its cache',
    [
      'EtcdQuorumLost',
      'WritesRefused < EtcdQuorumLost',
      'SignerDown < EtcdQuorumLost',
      ...masters.map((name) => `NodeNotReady on ${name} < EtcdQuorumLost`),
    ],
    (observation) => {
      nothingIsWritten(observation);
      for (const name of ['master-1', 'master-2']) stopped(observation, name);
      leaderless(observation, 'master-0');
    },
  ],
  [
    'all members are running but there is no leader',
    [
      'EtcdNoLeader',
      ...masters.map((name) => `EtcdMemberUnhealthy on ${name} < EtcdNoLeader`),
      'ApiUnreachable < EtcdNoLeader',
    ],
    (observation) => {
      apiUnreachable(observation);
      for (const name of masters) leaderless(observation, name);
    },
  ],
  [
    'the operator has no route to a member',
    ['EtcdAddressesUnreached', 'EtcdMemberUnhealthy on master-1 < EtcdAddressesUnreached'],
    (observation) => {
      masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, 'ssh');
      const unreached = { address: '10.78.0.12', because: 'connect: no route to host', times: 40 };
      observation.platform.unreached = known([unreached], 'log of the etcd operator');
    },
  ],
  ['the disk is slow', ['EtcdDiskSlow'], diskSlow],
  [
    'the database is at 90% of its quota',
    ['EtcdDatabaseLarge'],
    (observation) =>
      Object.assign(knownValue(viewOf(observation, 'master-1').status), {
        dbSizeBytes: 1_933_000_000,
        dbQuotaBytes: 2_147_483_648,
      }),
  ],
];

function raise(observation: Observation, type: EtcdAlarm['type']): void {
  const { memberId } = knownValue(viewOf(observation, 'master-1').self);
  for (const name of masters) knownValue(viewOf(observation, name).alarms).push({ memberId, type });
}

/** Nodes stay Ready because their status cannot be updated. */
function nothingIsWritten(observation: Observation): void {
  const leaseRenewedAt = secondsAfter(observedAt, -600);
  for (const { node } of observation.masters) knownValue(node).leaseRenewedAt = leaseRenewedAt;
  Object.assign(knownValue(observation.signer), { leaseRenewedAt, alive: false });
}

/** As measured: the survivor passes its own health check, but the API is down. */
function quorumLost(observation: Observation): void {
  apiUnreachable(observation);
  for (const master of observation.masters)
    master.apiServer = known({ healthy: false, detail: '500' }, 'ssh');
  for (const name of ['master-1', 'master-2']) stopped(observation, name);
  leaderless(observation, 'master-0');
  masterOf(observation, 'master-0').etcd = known({ healthy: true, detail: 'ok' }, 'ssh master-0');
}

function stopped(observation: Observation, name: string): void {
  const master = masterOf(observation, name);
  master.etcd = known({ healthy: false, detail: 'connection refused' }, `ssh ${name}`);
  const unreachable = unknown('connection refused', `etcdctl on ${name}`);
  master.member = {
    self: unreachable,
    members: unreachable,
    status: unreachable,
    read: unreachable,
    reach: unreachable,
    alarms: unreachable,
  };
}

/** The message as the operator writes it, including its typo. */
function diskSlow({ platform }: Observation): void {
  const message =
    'FSyncControllerDegraded: etcd disk metrics exceeded known tresholds:  fsync duration value: 3.537920';
  const conditions = [
    { type: 'Available', status: 'True' },
    { type: 'Progressing', status: 'False' },
    { type: 'Degraded', status: 'True', message },
  ];
  const operator = parseClusterOperator({ metadata: { name: 'etcd' }, status: { conditions } });
  platform.clusterOperators = known([operator], 'GET clusteroperators');
}

function leaderless(observation: Observation, name: string): void {
  const master = masterOf(observation, name);
  const why = 'context deadline exceeded';
  master.etcd = known({ healthy: false, detail: why }, `ssh ${name}`);
  const view = viewOf(observation, name);
  view.read = known({ healthy: false, detail: why }, `etcdctl on ${name}`);
  view.members = view.alarms = unknown(why, `etcdctl on ${name}`);
  Object.assign(knownValue(view.status), { leader: '0', errors: ['etcdserver: no leader'] });
}

function formsOwnCluster(observation: Observation): void {
  const { self, members } = viewOf(observation, 'master-1');
  knownValue(self).clusterId = 'f00d';
  knownValue(members).splice(0, 3, knownValue(members)[1]!);
}

function viewOf(observation: Observation, name: string) {
  const { member } = masterOf(observation, name);
  if (!member) throw new Error(`the member on ${name} was not queried`);
  return member;
}
