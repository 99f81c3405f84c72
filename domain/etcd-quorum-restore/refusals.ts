import { etcdRefusals } from '../etcd-recovery/refusals.ts';
import { commonRefusals, type Refusal, refusing } from '../run/refusals.ts';

/** Why no quorum is restored. Each names the next best way. */
export const quorumRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  UnknownNode: commonRefusals.UnknownNode,
  TopologyNotSupported: etcdRefusals.TopologyNotSupported,
  EtcdHasQuorum: {
    handOver: 'Restore nothing. `cpr diagnose` says what else is wrong; one bad member is for EtcdRecovery.',
  },
  QuorumElsewhere: {
    handOver:
      'Restore nothing: mend the network between the masters, and the member that is cut off catches up by itself.',
    lookAgain: 'always',
  },
  MastersSilent: {
    handOver:
      'Bring ssh to one of them back. If they are gone, switch them off at their BMC or provider, and start again with `--off <master>` for each: two people must sign that.',
    lookAgain: 'was-seen',
  },
  SignaturesNeeded: {
    handOver:
      'Set "approvals: signed" and "approvers" in clusters.yaml and restart the worker; or bring one of these masters back.',
  },
  MasterUnfit: {
    handOver:
      'Mend that first: the quorum may come back with it, and nothing is lost. Switch off a master that cannot be mended. Then start again.',
    lookAgain: 'was-seen',
  },
  NothingNeedsLosing: {
    handOver:
      'Have these members meet: see port 2380 between their masters, and `crictl logs` of etcd. If one of them can never start, give it up with `--set-back <master>`.',
  },
  DataMayBeSetBack: {
    handOver:
      'Was its disk or machine restored, or the directory copied back? Start again with `--intact <master>` for each of which you know that it was not, else with `--set-back <master>`.',
  },
  TwoPasts: {
    handOver:
      'Somebody has restored before. Find out which cluster has the writes that matter, move /var/lib/etcd/member of the other one to /root, and start again.',
  },
  SnapshotEncrypted: {
    handOver:
      'The worker has no key for it. Run `cpr snapshots decrypt`, copy the file to a master, and start again with `--snapshot <path>`. `--way` chooses something older.',
  },
  EncryptionKeyMissing: {
    handOver:
      'The API servers could not read its Secrets. Choose a newer backup with `--snapshot <path>`, or use OpenShift’s cluster-restore.sh with this backup’s static_kuberesources archive, which contains the keys.',
  },
  ReleaseMismatch: {
    handOver:
      'OpenShift requires a backup of the same z-stream release. Choose one with `--snapshot <path>`. If there is none, contact your vendor’s support.',
  },
  SourceMayBeCorrupt: {
    handOver:
      'Search etcd’s logs for "hash" to find the member whose data differed. Then name a source that you trust, with `--way` and `--node`, or with `--snapshot`.',
  },
  NothingToRestore: {
    handOver:
      'Choose among what the evidence lists, or copy a snapshot from your backups to a master and start again with `--snapshot <path>`.',
  },
} satisfies Record<string, Refusal>;

/** The evidence is the same for all: what each master has. */
export type Against = [reason: keyof typeof quorumRefusals, because: string];

export const { refuse } = refusing(quorumRefusals);
