import { etcdImageAdvice } from '../../cluster/etcd/support.ts';
import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../refusals.ts';

/** Reasons to refuse changing an etcd member. */
export const etcdRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  UnknownNode: commonRefusals.UnknownNode,
  OtherMasterUnhealthy: commonRefusals.OtherMasterUnhealthy,
  ApiUnreachable: commonRefusals.ApiUnreachable,
  EtcdHealthy: {
    nextStep: 'No action needed. If something still seems wrong, run `cpr diagnose`.',
  },
  QuorumLost: {
    nextStep:
      'Do not remove or restart anything. Bring members back until a majority is running. If you cannot, run `cpr recover` with `--runbook EtcdQuorumRestore` to restore quorum with the least data loss.',
  },
  TwoMembersBad: {
    nextStep:
      'This recovery replaces one member of an otherwise healthy cluster. Run `cpr diagnose`, and repair any cause other than lost data first. If two members have lost their data, see `cpr explain TwoMembersBad`.',
  },
  TwoCandidates: { nextStep: 'Manually identify the broken master before removing anything.' },
  SurvivorsDisagree: {
    nextStep:
      'Wait for any membership change to finish. If the members still disagree, run `cpr diagnose`: there is a network partition, or one member has formed its own cluster.',
    reobserve: 'always',
  },
  NoMemberMatches: {
    nextStep:
      'Manually compare `etcdctl member list` with the node addresses. There is no evidence of which member belonged to which node.',
  },
  UnexpectedMemberCount: {
    nextStep: 'Find out where the extra members came from, or why members are missing.',
  },
  LearnerInTheWay: {
    nextStep:
      'Find out who added the learner. On OpenShift, wait for the operator to promote it. If it belongs to no master, remove it with `etcdctl member remove <id>`.',
  },
  EtcdOutOfSpace: {
    nextStep:
      'Free space first. If the NOSPACE alarm is active, `cpr recover` starts EtcdSpace to do that. Otherwise, defragment the members one at a time, the leader last.',
  },
  EtcdDataCorrupt: {
    nextStep:
      'Find out which member has the corrupt data before removing any member. See the etcd documentation on data corruption.',
  },
  LeaderUnclear: {
    nextStep: 'Check the network and disks of the surviving members: they do not agree on a leader.',
    reobserve: 'always',
  },
  SurvivorLagging: {
    nextStep: 'Wait for the member to catch up. If it does not, its disk or network is too slow.',
    reobserve: 'was-shown',
  },
  OperatorUnmanaged: {
    nextStep: 'Set `managementState: Managed` on etcds/cluster, or find out why the operator was disabled.',
  },
  ForeignOverride: {
    nextStep:
      'Find out who set the override and why, and have it removed. A recovery never runs under an override that it did not set.',
  },
  TopologyNotSupported: { nextStep: 'Follow the platform’s procedure for this topology.' },
  UnsupportedRelease: {
    nextStep:
      'Follow the operating procedure manually: the operator’s behavior in this release is not known well enough.',
  },
  RemediationInProgress: {
    nextStep:
      'Wait for the health check to withdraw its remediation from the healthy node. If the health check is paused, resume it. Then start again.',
  },
  UpgradeInProgress: { nextStep: 'Wait for the upgrade to finish or stop, then start again.' },
  MachineConfigRollOut: { nextStep: 'Wait for the MachineConfigPool rollout to finish, then start again.' },
  RollOutInProgress: {
    nextStep:
      'Find out what the operator’s rollout is waiting for (`oc get pods -n openshift-etcd -l app=installer`), then start again.',
  },
  NodeNotReady: {
    nextStep: 'Fix the node first. If its kubelet cannot authenticate, use KubeletAuthRecovery.',
  },
  KubeletNotAuthenticated: {
    nextStep:
      'Run KubeletAuthRecovery for this node first: its kubelet can neither stop nor replace the static pod.',
  },
  MemberTransientlyBad: {
    nextStep: 'Wait: the member may recover on its own. Check its status with `cpr diagnose`.',
  },
  FaultNotExplained: {
    nextStep:
      'Read the etcd logs on the node. If you replace the member without knowing the cause, the fault may recur.',
  },
  ManualRepairNeeded: {
    nextStep:
      'For a new address, use AddressChange. Otherwise, restore the node’s etcd manifest or etcd certificates manually, then run `cpr recover` again if the member does not recover. Do not remove the member while etcd can start on that node.',
  },
  NodeAddressMisselected: {
    nextStep:
      'Make the node choose its old address, as `cpr diagnose` shows. If the move is intended, remove the old address from the machine, then try again.',
  },
  EtcdLayoutUnsupported: {
    nextStep:
      'Correct that on the master, then start again. If the disk returns read errors, replace it first.',
  },
  EtcdToolMissing: { nextStep: `${etcdImageAdvice} One master is enough. Then start again.` },
  NotAnEtcdFault: { nextStep: 'Fix the node’s disk first: a new member would fail on it too.' },
  MachineNeverFollowed: {
    nextStep:
      'Get the Machine status updated with the node’s address (check the machine-controller and the provider). Until then, the operator silently does not add a member.',
  },
  MachineUnfit: {
    nextStep:
      'Restore the Machine’s EtcdQuorumOperator preDrain hook, or resolve its pending deletion. Until then, the operator does not add a member there.',
  },
  NoRoomForSnapshot: {
    nextStep:
      'Free space for a snapshot on a healthy master, and for its copy on the worker’s host, then start again.',
  },
  SnapshotRecipientMissing: {
    nextStep:
      'Set the public key for the encrypted copy in clusters.yaml. A snapshot contains every Secret in the cluster.',
  },
  SnapshotNotVerified: {
    nextStep: 'Find out why snapshot verification failed. No member is removed without a valid snapshot.',
  },
} satisfies Record<string, Refusal>;

export type EtcdRefusal = keyof typeof etcdRefusals;

export type EtcdPreflightFailure = PreflightFailure<EtcdRefusal>;

export const { refuse, refuseFor } = createRefusers(etcdRefusals);
