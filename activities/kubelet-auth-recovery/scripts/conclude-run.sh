# conclude-run.sh NODE HOW: records on the node that this run has finished and how (`healed`, `left owing`, `put back`,
# `cleaned up`), so that its files are not mistaken for leftovers of a killed run. Keeps the backup. Removes partial
# files from killed scripts, and any temporary token that an earlier run left in place and this run backed up.
# uses: bootstrap-origin

NODE=$1
how=$2
cpr::expect_node "$NODE"
cpr::lock
case $how in
healed | 'left owing' | 'put back' | 'cleaned up') ;;
*) cpr::fail "'$how' is not a valid run outcome" ;;
esac
# A run must not be marked as finished while its temporary credential is still installed.
if [ -e "$BOOTSTRAP_KUBECONFIG" ] && token::is_temporary "$BOOTSTRAP_KUBECONFIG" &&
    bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
    cpr::refuse "this run's temporary credential is still in ${BOOTSTRAP_KUBECONFIG#"$ROOT"}: it must be replaced first"
fi
if [ -e "$BOOTSTRAP_KUBECONFIG" ] && x509::contains_admin "$BOOTSTRAP_KUBECONFIG" &&
    bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
    cpr::refuse "${BOOTSTRAP_KUBECONFIG#"$ROOT"} still contains a cluster-admin credential: it must be replaced first"
fi
CHANGED=no

# Removes a file or directory if it exists.
# Arguments: PATH
remove_partial() {
    if [ -e "$1" ] || [ -L "$1" ]; then
        rm -rf "$1"
        cpr::log "removed partially written ${1#"$ROOT"}"
        CHANGED=yes
    fi
}

for file in "$RECOVERY_DIR/.$CPR_RUN".unfinished.* "$BOOTSTRAP_KUBECONFIG.cpr-$CPR_RUN" \
    "$KUBELET_KUBECONFIG.cpr-$CPR_RUN" "$KUBELET_PKI"/*.cpr-"$CPR_RUN" "$KUBELET_PKI/.kubelet-client.cpr-$CPR_RUN" \
    "$RUN_DIR"/restart-*.new "$RUN_DIR/own" \
    "$ETCD_DATA_DIR/.cpr-snapshot-$CPR_RUN".* "$ROOT/var/lib/etcd-recovery/$CPR_RUN"/.snapshot.*; do
    remove_partial "$file"
done
if [ -e "$RUN_DIR/bootstrap-kubeconfig" ] && token::is_temporary "$RUN_DIR/bootstrap-kubeconfig"; then
    # Update the manifest first, so that the backup always matches it.
    grep -v ' [ *]\./bootstrap-kubeconfig$' "$RUN_DIR/manifest.sha256" >"$RUN_DIR/manifest.new" || :
    mv -fT "$RUN_DIR/manifest.new" "$RUN_DIR/manifest.sha256"
    rm -f "$RUN_DIR/bootstrap-kubeconfig"
    cpr::log "removed a temporary token from the backup ${RUN_DIR#"$ROOT"}"
    CHANGED=yes
fi
if [ -d "$RUN_DIR" ] && [ "$(cat "$RUN_DIR/concluded" 2>/dev/null || :)" = '' ]; then
    printf '%s\n' "$how" >"$RUN_DIR/concluded.new"
    sync "$RUN_DIR/concluded.new"
    mv -fT "$RUN_DIR/concluded.new" "$RUN_DIR/concluded"
    cpr::log "concluded: $how"
    CHANGED=yes
fi
if [ -d "$RECOVERY_DIR" ]; then
    sync -f "$RECOVERY_DIR"
fi
if [ -d "$RUN_DIR" ]; then
    cpr::report directory "${RUN_DIR#"$ROOT"}"
else
    cpr::report directory none
fi
cpr::report changed "$CHANGED"
cpr::finish ok
