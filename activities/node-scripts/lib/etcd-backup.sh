# Shared by the scripts of EtcdBackup. They take their own lock, so a recovery never waits for them.

# Sets place, which is never on etcd's volume: a backup must not fill it, and OpenShift's cluster-restore.sh refuses
# foreign files there. The tools see it as inside.
find_scratch() {
    local pid
    place=$root/var/lib/cpr-backup inside=$root/var/lib/cpr-backup
    [ "$platform" != kubeadm ] || return 0
    pid=$(cri 8 inspect "$shell" | jq -ner 'input.info.pid | numbers') || runtime_failed
    place=$root/proc/$pid/root/tmp/cpr-backup inside=/tmp/cpr-backup
}
lock_backups() { exec 8>"$run_state/backup-lock"; flock -w "$1" 8; } # SECONDS

# The free bytes above the kubelet's default eviction threshold of 10 %. A node that is below it has another threshold.
spare_bytes() {
    stat -fc '%a %b %S' "${place%/*}" |
        awk '{ spare = $1 * $3 - ($1 > $2 / 10 ? $2 * $3 / 10 : 2 ^ 30); printf "%.0f\n", (spare > 0 ? spare : 0) }'
}
# They name the data, the certificates and the encryption keys, without which a backup is useless.
require_backup_manifests() {
    require_known_layout
    [ "$platform" != kubeadm ] || require_manifest "$api_manifest"
}
