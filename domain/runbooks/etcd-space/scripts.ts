/** The node scripts of EtcdSpace, by purpose. The approval covers all of them. */
export const spaceScripts = {
  read: 'read-members.sh',
  snapshot: 'snapshot-etcd.sh',
  measure: 'measure-etcd.sh',
  compact: 'compact-etcd.sh',
  defragment: 'defragment-etcd.sh',
  disarm: 'disarm-etcd.sh',
  hash: 'hash-etcd.sh',
} as const;
