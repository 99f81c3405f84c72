import { commonRefusals, type Objection, type Refusal, refusing } from '../run/refusals.ts';

/** Why no member of etcd is touched. */
export const etcdRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  UnknownNode: commonRefusals.UnknownNode,
  OtherMasterUnhealthy: commonRefusals.OtherMasterUnhealthy,
  ApiUnreachable: commonRefusals.ApiUnreachable,
  EtcdHealthy: {
    handOver: 'Nothing to do here; if something is wrong all the same, `cpr diagnose` says what.',
  },
  QuorumLost: {
    handOver:
      'Do not remove or restart anything. Bring a second member back; else `cpr recover` with `--runbook EtcdQuorumRestore` finds the way that loses least.',
  },
  TwoMembersBad: {
    handOver:
      'Bring one of them back by other means first: this recovery replaces one member of an otherwise healthy cluster.',
  },
  TwoCandidates: { handOver: 'Find out by hand which master is broken before anything is removed.' },
  SurvivorsDisagree: {
    handOver:
      'Wait until a membership change in progress is over; if they go on disagreeing, suspect a partition and look at the network between the masters.',
    lookAgain: 'always',
  },
  NoMemberMatches: {
    handOver:
      'Compare `etcdctl member list` with the addresses of the nodes by hand: nothing shows which member belonged to which node.',
  },
  UnexpectedMemberCount: {
    handOver: 'Find out where the extra members come from, or where the missing ones are.',
  },
  LearnerInTheWay: {
    handOver: 'Wait for the operator to promote it, or find out who added it and why it does not start.',
  },
  EtcdOutOfSpace: {
    handOver:
      'Free space first: with the alarm NOSPACE, `cpr recover` starts EtcdSpace, which does; without it, defragment one member after another, the leader last.',
  },
  EtcdDataCorrupt: {
    handOver:
      'Find out which member’s data is the wrong one before any is removed: see etcd’s page on data corruption.',
  },
  LeaderUnclear: {
    handOver: 'Look at the network and the disks of the survivors: they do not agree on one leader.',
    lookAgain: 'always',
  },
  SurvivorLagging: {
    handOver: 'Wait until it has caught up; if it does not, its disk or its network is too slow.',
    lookAgain: 'was-shown',
  },
  OperatorUnmanaged: {
    handOver:
      'Set `managementState: Managed` on etcds/cluster, or find out why somebody took the operator off.',
  },
  ForeignOverride: {
    handOver:
      'Find out who set it and why, and have it removed: a recovery never works under somebody else’s override.',
  },
  TopologyNotSupported: { handOver: 'Follow the platform’s own procedure for this topology.' },
  UnsupportedRelease: {
    handOver:
      'Follow the operating procedure by hand: what this release’s operator does is not known well enough.',
  },
  RemediationInProgress: {
    handOver:
      'Wait until the health check has withdrawn its remediation from the healthy node; if it is paused, end its pause. Then start again.',
  },
  UpgradeInProgress: { handOver: 'Let the upgrade end or stop, then start again.' },
  MachineConfigRollOut: { handOver: 'Let the MachineConfigPool end its roll-out, then start again.' },
  RollOutInProgress: {
    handOver:
      'Find out what the operator’s roll-out waits for (`oc get pods -n openshift-etcd -l app=installer`), then start again.',
  },
  NodeNotReady: {
    handOver: 'Fix the node first; if its kubelet cannot authenticate, KubeletAuthRecovery does.',
  },
  KubeletNotAuthenticated: {
    handOver:
      'Run KubeletAuthRecovery for this node first: its kubelet could neither stop nor replace the static pod.',
  },
  MemberTransientlyBad: { handOver: 'Wait: it may come back by itself. `cpr diagnose` says how it is.' },
  FaultNotExplained: {
    handOver:
      'Read the logs of etcd on the node: removing a member whose fault is not understood may repeat it.',
  },
  NotAnEtcdFault: { handOver: 'Fix the node’s disk first: a new member would fail on it too.' },
  MachineNeverFollowed: {
    handOver:
      'Make the Machine’s status name the node’s address (machine-controller, provider): until then the operator adds no member, and does not say so.',
  },
  MachineUnfit: {
    handOver:
      'Give the Machine its preDrain hook EtcdQuorumOperator back, or end its deletion: the operator adds no member there.',
  },
  NoRoomForSnapshot: {
    handOver: 'Free space for a snapshot on a healthy master, and for its copy here, then start again.',
  },
  SnapshotRecipientMissing: {
    handOver:
      'Name the public key for the encrypted copy in clusters.yaml: a snapshot holds every Secret of the cluster.',
  },
  SnapshotNotVerified: {
    handOver: 'Find out why the snapshot does not verify; without a good one nothing is removed.',
  },
} satisfies Record<string, Refusal>;

export type EtcdRefusal = keyof typeof etcdRefusals;

export type EtcdObjection = Objection<EtcdRefusal>;

export const { refuseFor } = refusing(etcdRefusals);
