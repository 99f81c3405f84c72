# back-up-kubelet.sh NODE: copies the kubelet's credentials to /var/lib/kubelet-recovery/<run>/, with a manifest of
# hashes. The directory gets its final name only when complete. An existing backup is verified, never overwritten.
# uses: credentials

NODE=$1
cpr::expect_node "$NODE"
cpr::lock

# Reports the backup and exits.
finish() {
    cpr::report directory "${RUN_DIR#"$ROOT"}"
    cpr::report manifestSha256 "$(file::sha256 "$RUN_DIR/manifest.sha256")"
    cpr::finish ok
}

if [ -e "$RUN_DIR" ]; then
    (cd "$RUN_DIR" && sha256sum --quiet -c manifest.sha256) ||
        cpr::fail "the backup in ${RUN_DIR#"$ROOT"} does not match its manifest"
    cpr::report changed no
    finish
fi
mkdir -p "$RECOVERY_DIR"
chmod 700 "$RECOVERY_DIR"
rm -rf "$RECOVERY_DIR/.$CPR_RUN".unfinished.*
needed=$(du -sB1 "$KUBELET_PKI" 2>/dev/null | cut -f1 || echo 0)
free=$(file::free_bytes "$RECOVERY_DIR")
[ "$free" -gt $((needed * 2 + 4194304)) ] || cpr::fail "only $free bytes are free under /var/lib/kubelet-recovery"
PARTIAL_DIR=$(mktemp -d "$RECOVERY_DIR/.$CPR_RUN.unfinished.XXXXXX")
cpr::remove_on_exit "$PARTIAL_DIR"

# Backups stay for months, so they must not contain admin credentials. Such files are listed but not copied.
# Arguments: FILE NAME
back_up_file() {
    if [ ! -e "$1" ]; then
        echo "$2" >>"$PARTIAL_DIR/absent"
        return
    fi
    if x509::contains_admin "$1"; then
        case $ADMIN_FINDING in
        *read) cpr::refuse "${1#"$ROOT"} contains $ADMIN_FINDING and cannot be backed up" ;;
        esac
        printf '%s\n' "$2" >>"$PARTIAL_DIR/not-copied"
        return
    fi
    cp -p "$1" "$PARTIAL_DIR/$2"
}

back_up_file "$KUBELET_KUBECONFIG" kubeconfig
back_up_file "$BOOTSTRAP_KUBECONFIG" bootstrap-kubeconfig
mkdir -m 700 "$PARTIAL_DIR/pki"
for file in "$KUBELET_PKI"/kubelet-client*; do
    if [ -L "$file" ]; then
        cp -P "$file" "$PARTIAL_DIR/pki/"
    elif [ -f "$file" ]; then
        back_up_file "$file" "pki/${file##*/}"
    fi
done
# shellcheck disable=SC2094 # find excludes the file that is being written
(cd "$PARTIAL_DIR" && find . -type f ! -name manifest.sha256 -print0 | sort -z | xargs -0r sha256sum >manifest.sha256)
sync -f "$PARTIAL_DIR"
mv -T "$PARTIAL_DIR" "$RUN_DIR"
sync -f "$RECOVERY_DIR"
cpr::log "backed up the kubelet's credentials to ${RUN_DIR#"$ROOT"}"
cpr::report changed yes
finish
