import { etcdRefusals } from '../../run/etcd/refusals.ts';
import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';
import type { RecoveryRequest } from '../../run/run.ts';
import type { Refuse } from '../../run/verdict.ts';

/** Reasons to refuse a quorum restore, each with the next step to take. */
export const quorumRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  UnknownNode: commonRefusals.UnknownNode,
  TopologyNotSupported: etcdRefusals.TopologyNotSupported,
  MembersNotInInventory: {
    nextStep:
      'Add every master to clusters.yaml, including those that are gone, and restart the worker. Then start again, with `--off <master>` for each one that is powered off.',
  },
  EtcdHasQuorum: {
    nextStep:
      'Do not restore. Run `cpr diagnose` to find other problems. For a single unhealthy member, use EtcdRecovery.',
    onSingleMaster: 'Do not restore. Run `cpr diagnose` to find other problems.',
  },
  QuorumElsewhere: {
    nextStep:
      'Do not restore. If the masters cannot reach each other, fix the network; the isolated member then catches up automatically. Otherwise, run `cpr diagnose`.',
    onSingleMaster:
      'Do not restore. Check SSH access to the master, and that clusters.yaml is complete and has the right address.',
    reobserve: 'always',
  },
  MastersSilent: {
    nextStep:
      'Restore SSH access to one of these masters. If they are gone, power them off at the BMC or provider, and start again with `--off <master>` for each. That requires signed approvals.',
    onSingleMaster: 'Restore SSH access to the master, then start again.',
    reobserve: 'was-seen',
  },
  SignaturesNeeded: {
    nextStep:
      'Set "approvals: signed" and "approvers" in clusters.yaml and restart the worker, or bring one of these masters back.',
  },
  MasterUnfit: {
    nextStep:
      'Fix that first: quorum may then return without data loss. Power off any master that cannot be fixed. Then start again.',
    onSingleMaster: 'Fix that first: etcd may then start without data loss. If it does not, start again.',
    reobserve: 'was-seen',
  },
  NothingNeedsLosing: {
    nextStep:
      'Get these members connected: check port 2380 between their masters, and check etcd with `crictl logs`. If a member can never start, exclude it with `--set-back <master>`.',
    onSingleMaster: 'Do not restore. Find out why etcd is not running with `crictl logs` on the master.',
  },
  DataMayBeSetBack: {
    nextStep:
      'Was the disk or machine restored, or the directory copied back? Start again with `--intact <master>` for each master where you know it was not, and `--set-back <master>` for the others.',
    onSingleMaster:
      'Was the disk or machine restored, or the directory copied back? If this is the data that you want, start again with `--intact <master>`.',
  },
  DataNotComparable: {
    nextStep:
      'If most members have their data, use `--way as-they-are`. Otherwise, compare their Raft terms and indexes yourself, and choose the source with `--way` and `--node`, or with `--snapshot`.',
    onSingleMaster:
      'If the data directory is intact, use `--way as-they-are`. Otherwise, choose the source with `--way` and `--node`, or with `--snapshot`.',
  },
  EtcdToolMissing: etcdRefusals.EtcdToolMissing,
  TwoPasts: {
    nextStep:
      'The cluster was restored before. Find out which cluster has the writes that matter, move /var/lib/etcd/member of the other cluster to /root, and start again.',
  },
  BackupsUnreadable: {
    reobserve: 'always',
    nextStep:
      'Run `cpr snapshots list <cluster>` to check the backups. To plan from the data on the masters without them, pass `--way`.',
  },
  SnapshotEncrypted: {
    nextStep:
      'The worker has no key to decrypt the copy. Run `cpr snapshots restore <cluster> --identity <file>`, which decrypts it on your machine, sends it to a master and plans again. To use older data instead, pass `--way`.',
  },
  EncryptionKeyMissing: {
    nextStep:
      'The API servers would be unable to read the Secrets in this data. Choose a newer backup with `--snapshot <path>`, or bring back the keys: on OpenShift, use cluster-restore.sh with this backup’s static_kuberesources archive; on kubeadm, add them to the EncryptionConfiguration on every master.',
  },
  ReleaseMismatch: {
    nextStep:
      'OpenShift requires a backup from the same z-stream release, and kubeadm one from the same or the previous minor version. Choose one with `--snapshot <path>`. If there is none, contact your vendor’s support.',
  },
  SourceMayBeCorrupt: {
    nextStep:
      'Search etcd’s logs for "hash" to find the member whose data differed. Then choose a source that you trust, with `--way` and `--node`, or with `--snapshot`.',
  },
  NothingToRestore: {
    nextStep:
      'Copy a snapshot from your backups to a master and start again with `--snapshot <path>`, or choose a source that the evidence lists. Without a snapshot, copy an older `member` directory, such as from a disk image, into /var/lib/etcd-backup. Do not delete the damaged files.',
  },
} satisfies Record<string, Refusal>;

/** It has no evidence field, because every refusal shows the same evidence: the state of each master. */
export type QuorumPreflightFailure = [reason: keyof typeof quorumRefusals, because: string];

export const { refuse } = createRefusers(quorumRefusals);

/** Someone who brings a backup to a healthy cluster usually wants a deleted object back. */
export function withBackupAdvice(refusal: Refuse, { restore }: RecoveryRequest): Refuse {
  if (refusal.reason !== 'EtcdHasQuorum' || restore?.snapshot === undefined) return refusal;
  const advice =
    'Recovering single objects from a backup is out of scope for cpr. Apply them again from their source, or read them from an isolated copy of the backup.';
  return { ...refusal, handOver: `${advice} ${refusal.handOver}` };
}
