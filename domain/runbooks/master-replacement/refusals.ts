import { etcdRefusals } from '../../run/etcd/refusals.ts';
import { newMachineRefusals } from '../../run/preflight/new-machine.ts';
import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';

export const replacementRefusals = {
  ...commonRefusals,
  ...newMachineRefusals,
  SnapshotNotVerified: etcdRefusals.SnapshotNotVerified,
  NoMasterLost: { nextStep: 'To replace a master, power it off and name it with `--replace`.' },
  MasterStillRunning: {
    nextStep: 'Run `cpr recover` without `--replace` to repair it. To replace it anyway, power it off first.',
  },
  NoHealthyMaster: {
    nextStep:
      'If another master still has its data, restore etcd first: run `cpr recover`, and name the lost masters with `--off`. If none has, rebuild one from a backup with `cpr rescue HOST --from`.',
    reobserve: 'was-shown',
  },
  OtherMemberUnhealthy: {
    nextStep:
      'etcd adds no member until all others are healthy. Repair that one first or, if its machine is lost too, remove it with `etcdctl member remove`. If it runs on a master that the inventory lacks, run `cpr setup` again instead.',
    reobserve: 'always',
  },
  NewMachineUnreachable: {
    nextStep:
      'Start a machine that has the Kubernetes packages and the same SSH access as the masters. If it has another address, add `--with ADDRESS`.',
    reobserve: 'was-shown',
  },
  HostKeyUnconfirmed: { nextStep: "The cluster's CA keys will be sent to this machine." },
  JoinNotPossible: {
    nextStep: 'Correct that and try again, or add the master with the tools that installed the cluster.',
  },
  TopologyNotSupported: etcdRefusals.TopologyNotSupported,
  UnsupportedRelease: etcdRefusals.UnsupportedRelease,
  OperatorUnmanaged: etcdRefusals.OperatorUnmanaged,
  ForeignOverride: etcdRefusals.ForeignOverride,
  RemediationInProgress: etcdRefusals.RemediationInProgress,
  RollOutInProgress: etcdRefusals.RollOutInProgress,
  PlatformProvidesMachine: {
    nextStep: 'Start again without `--with` and `--host-key`. The run tells you when to create the machine.',
  },
  MachineSetActive: {
    nextStep:
      "Correct what the evidence shows, or replace the master manually: delete its Machine and, if that takes more than ten minutes and the other masters are healthy, remove the Machine's `lifecycleHooks`. When the new master is Ready, run `cpr setup` again.",
  },
  MachineSetUpdating: {
    nextStep:
      'Compare the set with its Machines: `oc -n openshift-machine-api get controlplanemachineset,machines`. If its template was just changed, revert that change. If it has already created a replacement for the dead master, delete the old Machine. Then start again.',
    reobserve: 'always',
  },
  MachineSetDegraded: {
    nextStep:
      'Correct what the evidence shows, then start again. If a new Machine has failed, fix the cause and delete that Machine, so that the set creates another.',
    reobserve: 'was-shown',
  },
  SeveralMastersMissing: {
    nextStep:
      'Repair the masters that still exist with `cpr recover`. Delete the Machines and Nodes of all lost ones, then create new masters one at a time: the etcd operator adds their members. Finally, terminate any OldMemberGuard workflow of this cluster, and run `cpr setup` again.',
  },
  NewMasterAmbiguous: {
    nextStep: 'Delete the Machines and Nodes of all but one of these masters, then start again.',
  },
} satisfies Record<string, Refusal>;

export const { refuse, refuseFor } = createRefusers(replacementRefusals);
