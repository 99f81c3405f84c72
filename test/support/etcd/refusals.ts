import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import type { EtcdDecision } from '../../../domain/runbooks/etcd-recovery/decide.ts';
import { secondsAfter } from '../observations.ts';
import { memberDown } from './faults.ts';
import { etcdMaster, etcdObservedAt, knownValue, memberOf, podOf } from './observations.ts';

type Change = (observation: EtcdObservation) => unknown;

/** Each case is the address change on master-2 plus one more change. */
export const refusedChanges: [string, string, Change, Partial<EtcdDecision>?][] = [
  [
    'the API is unreachable on all routes',
    'ApiUnreachable',
    (seen) => (seen.api = unknown('ECONNREFUSED', '')),
  ],
  [
    'the observation is eleven minutes old',
    'EvidenceIncomplete',
    () => {},
    { now: secondsAfter(etcdObservedAt, 660) },
  ],
  [
    'the observation is from the future',
    'EvidenceIncomplete',
    () => {},
    { now: secondsAfter(etcdObservedAt, -660) },
  ],
  ['only two masters are known', 'EvidenceIncomplete', (seen) => seen.masters.shift()],
  [
    'the named node is not in the inventory',
    'UnknownNode',
    () => {},
    { request: { cluster: 'lab', node: 'master-9', requester: 'anna', origin: 'cli' } },
  ],
  [
    'a different, healthy node is named',
    'EtcdHealthy',
    () => {},
    { request: { cluster: 'lab', node: 'master-0', requester: 'anna', origin: 'cli' } },
  ],
  ['a survivor also goes down', 'QuorumLost', (seen) => memberDown(seen, 'master-1')],
  [
    'no member responds',
    'QuorumLost',
    (seen) => {
      memberDown(seen, 'master-0');
      memberDown(seen, 'master-1');
    },
  ],
  [
    'the API and two members are down',
    'QuorumLost',
    (seen) => {
      memberDown(seen, 'master-1');
      seen.api = unknown('ECONNREFUSED', '');
      seen.operator = unknown('ECONNREFUSED', '');
    },
  ],
  [
    'the survivors list different members',
    'SurvivorsDisagree',
    (seen) => knownValue(etcdMaster(seen, 'master-1').view.members).pop(),
  ],
  [
    'a survivor belongs to another cluster',
    'SurvivorsDisagree',
    (seen) => (knownValue(etcdMaster(seen, 'master-1').view.self).clusterId = 'deadbeef'),
  ],
  [
    'a survivor belongs to another cluster, whose API server rejects a request',
    'SurvivorsDisagree',
    (seen) => {
      knownValue(etcdMaster(seen, 'master-1').view.self).clusterId = 'deadbeef';
      seen.remediators = unknown('forbidden', 'GET nodehealthchecks');
    },
  ],
  [
    'one survivor still reaches the member',
    'SurvivorsDisagree',
    (seen) => knownValue(etcdMaster(seen, 'master-1').view.reach).forEach((one) => (one.healthy = true)),
  ],
  [
    'another master’s pod contradicts its Node',
    'TwoCandidates',
    (seen) => (podOf(seen, 'master-1').env['NODE_master_1_IP'] = '10.78.0.99'),
  ],
  [
    'two members are at one master’s address',
    'TwoCandidates',
    (seen) => listed(seen, memberOf('twin', 'abcdef', '10.78.0.11')),
  ],
  [
    'no pod associates the member’s address with the master',
    'NoMemberMatches',
    (seen) => {
      for (const { name } of seen.masters) {
        podOf(seen, name).env['NODE_master_2_IP'] = '10.78.0.23';
        podOf(seen, name).env['NODE_master_2_ETCD_URL_HOST'] = '10.78.0.23';
      }
    },
  ],
  [
    'its old address also belonged to another master',
    'NoMemberMatches',
    (seen) => (podOf(seen, 'master-0').env['NODE_master_1_IP'] = '10.78.0.13'),
  ],
  [
    'a learner is being added elsewhere',
    'LearnerInTheWay',
    (seen) => listed(seen, { ...memberOf('', 'abcdef', '10.78.0.23'), learner: true }),
  ],
  ['the NOSPACE alarm is active', 'EtcdOutOfSpace', (seen) => alarm(seen, 'NOSPACE')],
  ['the CORRUPT alarm is active', 'EtcdDataCorrupt', (seen) => alarm(seen, 'CORRUPT')],
  ['an unknown alarm is active', 'EvidenceIncomplete', (seen) => alarm(seen, 'OTHER')],
  [
    'the database is nearly full',
    'EtcdOutOfSpace',
    (seen) => (knownValue(etcdMaster(seen, 'master-0').view.status).dbQuotaBytes = 120_000_000),
  ],
  [
    'the survivors have no leader',
    'LeaderUnclear',
    (seen) => [0, 1].forEach((index) => (knownValue(seen.masters[index]!.view.status).leader = '0')),
  ],
  [
    'the survivors are in different terms',
    'LeaderUnclear',
    (seen) => (knownValue(etcdMaster(seen, 'master-1').view.status).raftTerm = 8),
  ],
  [
    'the dead member is still reported as the leader',
    'LeaderUnclear',
    (seen) =>
      [0, 1].forEach((index) => (knownValue(seen.masters[index]!.view.status).leader = '8e9e05c52164694f')),
  ],
  [
    'a survivor lags',
    'SurvivorLagging',
    (seen) => (knownValue(etcdMaster(seen, 'master-1').view.status).raftAppliedIndex -= 2_000),
  ],
  [
    'a survivor reports an error',
    'SurvivorLagging',
    (seen) => knownValue(etcdMaster(seen, 'master-1').view.status).errors.push('something'),
  ],
  [
    'a survivor’s Node is not Ready',
    'OtherMasterUnhealthy',
    (seen) => (knownValue(etcdMaster(seen, 'master-0').node).ready = 'Unknown'),
  ],
  [
    'the operator is unmanaged',
    'OperatorUnmanaged',
    (seen) => (knownValue(seen.operator).managementState = 'Unmanaged'),
  ],
  [
    'someone else has set the override',
    'ForeignOverride',
    (seen) => (knownValue(seen.operator).lease = { state: 'foreign', evidence: ['it is true'] }),
  ],
  ['another run holds the override', 'ForeignOverride', (seen) => holdOverride(seen, 'another-run')],
  [
    'the cluster has a single node',
    'TopologyNotSupported',
    (seen) => {
      knownValue(seen.topology).controlPlane = 'SingleReplica';
      seen.masters.splice(1);
    },
  ],
  [
    'Pacemaker runs etcd on two nodes, outside the observed pods',
    'TopologyNotSupported',
    (seen) => {
      knownValue(seen.topology).controlPlane = 'DualReplica';
      seen.masters.pop();
      for (const { name } of seen.masters) memberDown(seen, name);
    },
  ],
  [
    'the cluster has an arbiter that is not in the inventory',
    'TopologyNotSupported',
    (seen) => {
      knownValue(seen.topology).controlPlane = 'HighlyAvailableArbiter';
      seen.masters.shift();
    },
  ],
  [
    'the cluster has an arbiter and no quorum',
    'QuorumLost',
    (seen) => {
      knownValue(seen.topology).controlPlane = 'HighlyAvailableArbiter';
      memberDown(seen, 'master-1');
    },
  ],
  ['the release is 4.13', 'UnsupportedRelease', (seen) => (knownValue(seen.version).version = '4.13.3')],
  [
    'the operator’s behavior does not match its release',
    'UnsupportedRelease',
    (seen) => (knownValue(seen.version).version = '4.16.21'),
  ],
  ['an upgrade never finishes', 'UpgradeInProgress', (seen) => (knownValue(seen.version).state = 'Partial')],
  [
    'a machine config rollout never finishes',
    'MachineConfigRollOut',
    (seen) => (knownValue(seen.pools)[0]!.updating = true),
  ],
  [
    'a rollout on another master never finishes',
    'RollOutInProgress',
    (seen) =>
      Object.assign(knownValue(seen.operator).nodeStatuses[0]!, { currentRevision: 1, targetRevision: 2 }),
  ],
  [
    'its Node is not Ready',
    'NodeNotReady',
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).ready = 'Unknown'),
  ],
  [
    'its kubelet does not authenticate',
    'KubeletNotAuthenticated',
    (seen) => (knownValue(etcdMaster(seen, 'master-2').kubelet).authenticates = false),
  ],
  [
    'the authentication status of its kubelet is unknown',
    'EvidenceIncomplete',
    (seen) => (etcdMaster(seen, 'master-2').kubelet = unknown('ssh: refused', '')),
  ],
  [
    'the Machine is never updated',
    'MachineNeverFollowed',
    (seen) => machine(seen, { addresses: ['10.78.0.13'] }),
  ],
  ['the Machine is being deleted', 'MachineUnfit', (seen) => machine(seen, { deleting: true })],
  [
    'the Machine of another master is being deleted',
    'OtherMasterUnhealthy',
    (seen) => Object.assign(knownValue(etcdMaster(seen, 'master-0').machine), { deleting: true }),
  ],
  ['the Machine has lost its hook', 'MachineUnfit', (seen) => machine(seen, { quorumHook: false })],
  [
    'it is the only master without a Machine',
    'MachineUnfit',
    (seen) => (etcdMaster(seen, 'master-2').machine = known({ state: 'none' }, '')),
  ],
  [
    'no survivor has enough disk space',
    'NoRoomForSnapshot',
    (seen) => seen.masters.forEach(({ room }) => (knownValue(room).freeBytes = 100_000_000)),
  ],
  [
    'there is not enough disk space for the copy',
    'NoRoomForSnapshot',
    (seen) => (knownValue(seen.copies).freeBytes = 100_000_000),
  ],
  [
    'no encryption key is configured for the copy',
    'SnapshotRecipientMissing',
    (seen) => (knownValue(seen.copies).recipient = ''),
  ],
  ['the run ID is not safe to use in a path', 'EvidenceIncomplete', () => {}, { runId: '../etc' }],
];

export function listed(observation: EtcdObservation, member: ReturnType<typeof memberOf>): void {
  for (const { view } of observation.masters) {
    if (view.members.known) view.members.value.push(structuredClone(member));
    if (view.reach.known) view.reach.value.push({ memberId: member.id, healthy: true, detail: '' });
  }
}

function alarm(observation: EtcdObservation, type: 'NOSPACE' | 'CORRUPT' | 'OTHER'): void {
  for (const name of ['master-0', 'master-1'])
    knownValue(etcdMaster(observation, name).view.alarms).push({ memberId: '8e9e05c52164694d', type });
}

function machine(observation: EtcdObservation, change: object): void {
  Object.assign(knownValue(etcdMaster(observation, 'master-2').machine), change);
}

/** Marks the operator's override as held by the given run. */
export function holdOverride(observation: EtcdObservation, run: string): void {
  const owner = { workflow: 'recovery/lab', run };
  const held = {
    state: 'held' as const,
    lease: {
      target: 'etcd-unsafe-override' as const,
      id: 'l1',
      owner,
      deadline: secondsAfter(etcdObservedAt, 60),
    },
    back: 'the key is removed',
  };
  knownValue(observation.operator).lease = held;
}
