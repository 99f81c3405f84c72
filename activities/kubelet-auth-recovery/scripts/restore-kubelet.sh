# restore-kubelet.sh NODE: restores the bootstrap kubeconfig from this run's backup. Refuses once the kubelet has been
# restarted, because it then uses the new credential and the old file is the broken one.
# uses: bootstrap-origin systemd

NODE=$1
cpr::expect_node "$NODE"
cpr::lock
if [ ! -e "$RUN_DIR/manifest.sha256" ]; then
    cpr::report changed no
    cpr::report why 'this run made no backup, so it changed nothing'
    cpr::finish ok
fi
for marker in "$RUN_DIR"/restart-*; do
    if [ -e "$marker" ]; then
        cpr::refuse 'the kubelet was already restarted by this run: the original files will not be restored'
    fi
done
(cd "$RUN_DIR" && sha256sum --quiet -c manifest.sha256) ||
    cpr::fail "the backup in ${RUN_DIR#"$ROOT"} does not match its manifest"
# Written before the rollback, so that a delayed install or restart by this run finds it and does nothing.
: >"$RUN_DIR/aborted"
sync "$RUN_DIR/aborted" "$RUN_DIR"
# A generated key whose certificate will now never be installed.
rm -rf "$RUN_DIR/own"
# Partial files from a killed install may still contain a usable credential.
rm -f "$BOOTSTRAP_KUBECONFIG.cpr-$CPR_RUN" "$KUBELET_KUBECONFIG.cpr-$CPR_RUN"

# Succeeds if the backup left this file out because it contained cluster-admin.
# Arguments: NAME
was_admin() {
    grep -qxF "$1" "$RUN_DIR/not-copied" 2>/dev/null
}

present=$(file::sha256 "$KUBELET_KUBECONFIG")
if grep -qxF "$present" "$RUN_DIR/installed-kubeconfig" 2>/dev/null; then
    if [ -e "$RUN_DIR/kubeconfig" ]; then
        partial="$KUBELET_KUBECONFIG.cpr-$CPR_RUN"
        cpr::remove_on_exit "$partial"
        cp -p "$RUN_DIR/kubeconfig" "$partial"
        sync "$partial"
        file::replace "$partial" "$KUBELET_KUBECONFIG"
    else
        rm -f "$KUBELET_KUBECONFIG"
    fi
    cpr::log "restored ${KUBELET_KUBECONFIG#"$ROOT"}"
fi
# A kubelet that crashed and restarted has already picked up the temporary admin kubeconfig. It then runs as
# cluster-admin and has stored that credential as its own client certificate.
if [ -e "$RUN_DIR/installed-kubeconfig" ] && [ ! -e "$RUN_DIR/purged" ]; then
    for file in "$KUBELET_PKI"/kubelet-client*.pem; do
        if [ -L "$file" ] || [ ! -f "$file" ]; then
            continue
        fi
        if x509::contains_admin "$file" && [ "$ADMIN_FINDING" = 'a credential of system:masters' ]; then
            rm -f "$file"
            cpr::log "removed cluster-admin from ${file#"$ROOT"}"
        fi
    done
    if [ -L "$KUBELET_CERT" ] && [ ! -e "$KUBELET_CERT" ]; then
        rm -f "$KUBELET_CERT"
    fi
    sync "$KUBELET_PKI"
    systemd::restart kubelet
    cpr::log 'restarted the kubelet, which may have run with the temporary admin credential'
    : >"$RUN_DIR/purged"
    sync "$RUN_DIR/purged" "$RUN_DIR"
fi
present=$(file::sha256 "$BOOTSTRAP_KUBECONFIG")
# Prefer the version that the machine-config operator had updated, if an install saved one.
if [ -e "$BOOTSTRAP_BACKUP.renewed" ]; then
    BOOTSTRAP_BACKUP+=.renewed
fi
before=$(file::sha256 "$BOOTSTRAP_BACKUP")

# The run's last step on this node. Without this marker, its directory would look like that of a killed run.
mark_concluded() {
    printf 'put back\n' >"$RUN_DIR/concluded.new"
    sync "$RUN_DIR/concluded.new"
    mv -fT "$RUN_DIR/concluded.new" "$RUN_DIR/concluded"
    sync "$RUN_DIR"
}

# Concludes the run and exits, leaving the bootstrap kubeconfig as it is.
# Arguments: WHY
finish_unchanged() {
    mark_concluded
    cpr::report changed no
    cpr::report why "$1"
    cpr::finish ok
}

if [ "$present" = "$before" ]; then
    finish_unchanged 'the original bootstrap kubeconfig is in place'
fi
if ! bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
    if was_admin bootstrap-kubeconfig; then
        finish_unchanged 'the original bootstrap kubeconfig is in place'
    fi
    if bootstrap::matches_backup; then
        finish_unchanged 'the original bootstrap kubeconfig is in place, with an updated CA bundle'
    fi
    cpr::refuse "${BOOTSTRAP_KUBECONFIG#"$ROOT"} was changed outside this run (its hash is $present)"
fi
if was_admin bootstrap-kubeconfig; then
    cpr::refuse \
        "${BOOTSTRAP_KUBECONFIG#"$ROOT"} previously contained a cluster-admin credential, which will not be restored"
fi
why='the original bootstrap kubeconfig was restored'
bootstrap::is_exactly_as_installed "$BOOTSTRAP_KUBECONFIG" ||
    why+='; it lacks the API CA certificates that were added since'
if [ "$before" = missing ]; then
    rm -f "$BOOTSTRAP_KUBECONFIG"
else
    partial="$BOOTSTRAP_KUBECONFIG.cpr-$CPR_RUN"
    cpr::remove_on_exit "$partial"
    cp -p "$BOOTSTRAP_BACKUP" "$partial"
    sync "$partial"
    file::replace "$partial" "$BOOTSTRAP_KUBECONFIG"
fi
cpr::log "restored ${BOOTSTRAP_KUBECONFIG#"$ROOT"} (now $before)"
mark_concluded
cpr::report changed yes
cpr::report why "$why"
cpr::finish ok
