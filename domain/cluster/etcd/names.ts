/** Names defined by the platform. */

export const etcdNamespace = 'openshift-etcd';
export const defaultDataDirectory = '/var/lib/etcd';
/** Where the manifest is kept while etcd is stopped on kubeadm. A later run continues from it. */
export const stoppedManifest = '/var/lib/etcd-recovery/etcd.yaml';
export const allCertsSecret = 'etcd-all-certs';
export const overrideKey = 'useUnsupportedUnsafeNonHANonProductionUnstableEtcd';

/** Matches the operator's `envVarSafe`, which replaces dots as well as dashes. */
export function envSafe(node: string): string {
  return node.replaceAll(/[-.]/g, '_');
}

export function ipVariable(node: string): string {
  return `NODE_${envSafe(node)}_IP`;
}

export function urlHostVariable(node: string): string {
  return `NODE_${envSafe(node)}_ETCD_URL_HOST`;
}

/** The three secrets of one node. Uses the full name because `master-1` is a prefix of `master-10`. */
export function certificateSecrets(node: string): string[] {
  return ['etcd-peer', 'etcd-serving', 'etcd-serving-metrics'].map((kind) => `${kind}-${node}`);
}

/** If this key is missing from `etcd-all-certs`, the operator's signer runs even during a rollout. */
export function signerTrigger(node: string): string {
  return `etcd-serving-${node}.key`;
}

/**
 * Matches the directories in which the etcd pod archives a removed member's data. The pattern avoids `*`, because
 * reports escape that character, and a copied command would then not work.
 */
export const archiveDirectories = '/var/lib/etcd/member-removed-archive-20??-??-??-??????';

export function snapshotDirectory(runId: string): string {
  return `/var/lib/etcd-recovery/${runId}`;
}

/** The node scripts, by purpose. */
export const etcdScripts = {
  always: { read: 'read-members.sh', snapshot: 'snapshot-etcd.sh', stream: 'stream-snapshot.sh' },
  changeMember: 'change-member.sh',
  quarantine: 'quarantine-etcd.sh',
  restore: 'restore-etcd.sh',
  addLearner: 'add-learner.sh',
  join: 'join-etcd.sh',
} as const;
