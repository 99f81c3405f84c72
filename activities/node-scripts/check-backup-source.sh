# check-backup-source.sh NODE: reports whether this master can provide a backup. Its only change is to remove the files
# of a backup that was killed.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership etcd-backup
node=$1
expect_node "$node"
remove_scratch() { if lock_backups 2; then rm -rf "$place"; fi; exec 8>&-; }
# This does not depend on etcd.
if [ "$platform" = kubeadm ]; then find_scratch; remove_scratch; fi
find_member "$node"
if [ "$platform" != kubeadm ]; then find_scratch; remove_scratch; fi

require_backup_manifests
probe_member 8 status members
say_member_responses
spare=$(spare_bytes)
say spare "$spare"
say apiServer "$([ -e "$api_manifest" ] && echo yes || echo no)"
end ok
