# check-backup-source.sh NODE: reports whether this master can provide a backup. Its only change is to remove the files
# of a backup that was killed.
# uses: container etcd-member etcd-backup
node=$1
expect_node "$node"
remove_scratch() { if lock_backups 2; then rm -rf "$place"; fi; exec 8>&-; }
# This does not depend on etcd.
if [ "$platform" = kubeadm ]; then find_scratch; remove_scratch; fi
find_member "$node"
if [ "$platform" != kubeadm ]; then find_scratch; remove_scratch; fi

ask() { in_member 10 etcdctl --command-timeout=8s -w json "$@" >"$work/$1" 2>"$work/$1-error" 3>&- 4>&-; }
ask endpoint status & asking=$!
# Linearizable, so the member has quorum and has caught up.
ask member list || end_with unknown "etcdctl member list failed: $(last_error "$work/member-error")"
wait "$asking" || end_with unknown "etcdctl endpoint status failed: $(last_error "$work/endpoint-error")"
say members "$(<"$work/member")"
say status "$(<"$work/endpoint")"
say spare "$(spare_bytes)"
say apiServer "$([ -e "$api_manifest" ] && echo yes || echo no)"
end ok
