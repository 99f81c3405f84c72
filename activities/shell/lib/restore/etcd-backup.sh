# Shared by the scripts of EtcdBackup. They take their own lock, so a recovery never waits for them.
# uses: etcd-tools

# Takes the backup lock on descriptor 8. Returns 1 on a timeout.
# Arguments: SECONDS
backup::lock() {
    exec 8>"$STATE_DIR/backup-lock"
    flock -w "$1" 8
}

# Prints the free bytes above the kubelet's default eviction threshold of 10 %. A node that is below it has another
# threshold.
backup::spare_bytes() {
    stat -fc '%a %b %S' "${SCRATCH_DIR%/*}" |
        awk '{ spare = $1 * $3 - ($1 > $2 / 10 ? $2 * $3 / 10 : 2 ^ 30); printf "%.0f\n", (spare > 0 ? spare : 0) }'
}

# Refuses unless the manifests are understood.
# They name the data, the certificates and the encryption keys, without which a backup is useless.
backup::require_manifests() {
    etcd::require_known_layout
    platform::require_api_manifest
}

# Archives the paths in $WORK_DIR/resources, which are relative to DIRECTORY.
# Arguments: FILE DIRECTORY [TAR_FLAG...]
backup::archive() {
    tar -cf - "${@:3}" -C "$2" --verbatim-files-from -T "$WORK_DIR/resources" | gzip >"$1" ||
        cpr::abort unknown "the control plane's files could not be archived: $(cpr::last_error)"
}
