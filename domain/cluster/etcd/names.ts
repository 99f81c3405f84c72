/** The platform's own names, in one place. */

export const etcdNamespace = 'openshift-etcd';
export const allCertsSecret = 'etcd-all-certs';
export const overrideKey = 'useUnsupportedUnsafeNonHANonProductionUnstableEtcd';

/** As the operator's `envVarSafe`: it replaces dots as well as dashes. */
export function envSafe(node: string): string {
  return node.replaceAll(/[-.]/g, '_');
}

export function ipVariable(node: string): string {
  return `NODE_${envSafe(node)}_IP`;
}

export function urlHostVariable(node: string): string {
  return `NODE_${envSafe(node)}_ETCD_URL_HOST`;
}

const certificateKinds = ['etcd-peer', 'etcd-serving', 'etcd-serving-metrics'] as const;

/** The three secrets of one node. Built from the whole name, because `master-1` is also the beginning of `master-10`. */
export function certificateSecrets(node: string): string[] {
  return certificateKinds.map((kind) => `${kind}-${node}`);
}

/** If this key is missing in `etcd-all-certs`, the operator's signer runs even during a roll-out. */
export function signerTrigger(node: string): string {
  return `etcd-serving-${node}.key`;
}

/** Where the etcd pod sets aside what a removed member leaves. A report would escape an asterisk, and nobody could copy it. */
export const archiveDirectories = '/var/lib/etcd/member-removed-archive-20??-??-??-??????';

export function snapshotDirectory(runId: string): string {
  return `/var/lib/etcd-recovery/${runId}`;
}

/** The node scripts, by what they do. */
export const etcdScripts = {
  always: { read: 'read-members.sh', snapshot: 'snapshot-etcd.sh', stream: 'stream-snapshot.sh' },
  changeMember: 'change-member.sh',
  quarantine: 'quarantine-etcd.sh',
  restore: 'restore-etcd.sh',
} as const;
