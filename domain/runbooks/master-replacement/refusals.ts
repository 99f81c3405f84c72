import { newMachineRefusals } from '../../run/preflight/new-machine.ts';
import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';
import { etcdRefusals } from '../etcd-recovery/refusals.ts';

export const replacementRefusals = {
  ...commonRefusals,
  ...newMachineRefusals,
  SnapshotNotVerified: etcdRefusals.SnapshotNotVerified,
  NoMasterLost: { handOver: 'To replace a master, power it off and name it with `--replace`.' },
  MasterStillRunning: {
    handOver: 'Run `cpr recover` without `--replace` to repair it. To replace it anyway, power it off first.',
  },
  NoHealthyMaster: {
    handOver:
      'If another master still has its data, restore etcd first: run `cpr recover`, and name the lost masters with `--off`. If none has, rebuild one from a backup with `cpr rescue HOST --from`.',
    reobserve: 'was-shown',
  },
  OtherMemberUnhealthy: {
    handOver:
      'etcd adds no member until all others are healthy. Repair that one first or, if its machine is lost too, remove it with `etcdctl member remove`.',
    reobserve: 'always',
  },
  NewMachineUnreachable: {
    handOver:
      'Start a machine that has the Kubernetes packages and the same SSH access as the masters. If it has another address, add `--with ADDRESS`.',
    reobserve: 'was-shown',
  },
  HostKeyUnconfirmed: { handOver: "The cluster's CA keys will be sent to this machine." },
  JoinNotPossible: {
    handOver: 'Correct that and try again, or add the master with the tools that installed the cluster.',
  },
} satisfies Record<string, Refusal>;

export const { refuse, refuseFor } = createRefusers(replacementRefusals);
