#!/bin/bash
# etcd, etcdctl and etcdutl of a kubeadm image, as far as they work on files. The lab's tests run the real ones.
# fake/tools.sh runs first, and may change a variable or exit.
root=$(readlink -f "$0") root=${root%/proc/42/root/*}
program=${0##*/} hash=5 revision=1001 size=4096
. "$root/fake/tools.sh"
case "$program $*" in
'etcd '*) exec /usr/bin/sleep 60 ;;
*'snapshot save'*) cp "$root/backup.db" "${!#}" ;;
# Since 3.6, etcdctl prints its help for these, and succeeds.
'etcdctl snapshot'*) echo 'Manages etcd node snapshots' ;;
*'snapshot status'*) echo '{"hash":1,"revision":9,"totalKey":9,"totalSize":20480}' ;;
*'snapshot restore --help') echo '      --bump-revision uint' ;;
*'snapshot restore'*) install -D "$3" "$5/member/snap/db" ;;
*hashkv*) echo "[{\"HashKV\":{\"hash\":$hash,\"compact_revision\":-1}}]" ;;
*'endpoint status -w json') echo "[{\"Status\":{\"dbSizeInUse\":$size}}]" ;;
*'-w fields') printf '"ClusterID" : 178\n"Revision" : %s\n"DBSize" : %s\n' "$revision" "$size" ;;
esac
