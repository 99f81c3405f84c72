# withdraw-admin.sh NODE CREDENTIAL: removes cluster-admin credentials from the kubelet's kubeconfig (regenerated from
# the bootstrap kubeconfig at the next start), its client certificates, and partial files from a killed run. Nothing is
# quarantined: any copy grants cluster-admin, and the platform keeps the original. On OpenShift, the bootstrap
# kubeconfig is replaced by another step, never removed.
# CREDENTIAL: the credential that the kubelet will use, `certificate` or `bootstrap`. It is verified with the API server
# immediately beforehand.
# uses: kubelet-api bootstrap-origin

NODE=$1
CREDENTIAL=$2
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
removed=''
MARKER=$RUN_DIR/withdrawing
if [ ! -e "$MARKER" ]; then
    NOTHING_CHANGED=yes
fi

# Succeeds if the file certainly contains cluster-admin.
# Arguments: FILE
is_admin() {
    [ -f "$1" ] && x509::contains_admin "$1" && [ "$ADMIN_FINDING" = 'a credential of system:masters' ]
}

BEGUN=no

# Runs once, before the first file is removed.
begin_withdrawal() {
    [ "$BEGUN" = no ] || return 0
    kubelet_api::verify_credential "$CREDENTIAL"
    NOTHING_CHANGED=''
    BEGUN=yes
    : >"$MARKER"
    sync "$MARKER"
}

if is_admin "$KUBELET_KUBECONFIG"; then
    # Without a bootstrap kubeconfig, the kubelet could not start again.
    kubeconfig::read "$BOOTSTRAP_KUBECONFIG" ||
        cpr::refuse "${BOOTSTRAP_KUBECONFIG#"$ROOT"} cannot be read, so the kubelet could not regenerate its kubeconfig: $KUBECONFIG_ERROR"
    # An admin credential that this run installed is fine, because the plan also replaces it.
    if is_admin "$BOOTSTRAP_KUBECONFIG" && ! bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
        cpr::refuse \
            "${BOOTSTRAP_KUBECONFIG#"$ROOT"} also contains a cluster-admin credential and must be replaced first"
    fi
    begin_withdrawal
    rm -f "$KUBELET_KUBECONFIG"
    removed+=" ${KUBELET_KUBECONFIG#"$ROOT"}"
fi
if ! platform::needs_bootstrap_kubeconfig && is_admin "$BOOTSTRAP_KUBECONFIG"; then
    begin_withdrawal
    rm -f "$BOOTSTRAP_KUBECONFIG"
    removed+=" ${BOOTSTRAP_KUBECONFIG#"$ROOT"}"
fi
for file in "$KUBELET_PKI"/kubelet-client*.pem; do
    if [ -L "$file" ]; then
        continue
    fi
    if is_admin "$file"; then
        begin_withdrawal
        rm -f "$file"
        removed+=" ${file#"$ROOT"}"
    fi
done
NOTHING_CHANGED=''
# The lock guarantees that no other script is writing these files.
for file in "$BOOTSTRAP_KUBECONFIG".cpr-* "$KUBELET_KUBECONFIG".cpr-*; do
    [ -f "$file" ] || continue
    rm -f "$file"
    removed+=" ${file#"$ROOT"}"
done
sync "$KUBELET_PKI" "$(dirname "$BOOTSTRAP_KUBECONFIG")" "$(dirname "$KUBELET_KUBECONFIG")"
if [ -n "$removed" ]; then
    cpr::log "removed cluster-admin from$removed"
fi
cpr::report removed "${removed# }"
cpr::report changed "$(cpr::yes_no [ -n "$removed" ])"
cpr::finish ok
