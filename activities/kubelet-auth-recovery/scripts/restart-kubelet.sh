# restart-kubelet.sh NODE ATTEMPT UNUSABLE CREDENTIAL: restarts the kubelet, at most once per ATTEMPT.
# UNUSABLE: the hash of a readable client certificate that must not be used (wrong node or unknown CA), or `none`.
# CREDENTIAL: the credential that the kubelet will use, verified with the API server immediately beforehand:
# `certificate`, `bootstrap` or `none`.
# The InvocationID is recorded first. A different one means that the kubelet has been restarted since.
# uses: kubelet-api systemd

NODE=$1
attempt=$2
UNUSABLE=$3
credential=$4
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
[[ $attempt =~ ^[0-9]{1,4}$ ]] || cpr::fail "attempt '$attempt' is not a number"
MARKER=$RUN_DIR/restart-$attempt
if [ ! -e "$MARKER" ]; then
    NOTHING_CHANGED=yes
fi
systemd::probe kubelet
[ "${UNIT_STATE[LoadState]:-}" = loaded ] || cpr::refuse 'kubelet.service does not exist on this node'

# Waits for the new process, reports the result and exits.
# A retry keeps waiting for a slow start instead of restarting again, or the kubelet might never come up.
# Arguments: CHANGED
finish_when_started() {
    systemd::await_start kubelet "$(<"$MARKER")" 60 ||
        systemd::fail_with_state 'the kubelet was not active 60 s after its restart'
    cpr::report changed "$1"
    cpr::report started "${UNIT_STATE[ExecMainStartTimestamp]}"
    cpr::report invocation "${UNIT_STATE[InvocationID]}"
    cpr::finish ok
}

if [ -e "$MARKER" ]; then
    if systemd::has_restarted kubelet active "$MARKER" || systemd::has_restarted kubelet activating "$MARKER"; then
        finish_when_started no
    fi
fi
etcd::refuse_empty_start
kubelet_api::verify_credential "$credential"
if [ ! -e "$MARKER" ]; then
    NOTHING_CHANGED=''
    systemd::probe kubelet
    systemd::record_invocation "$MARKER"
fi

# A kubelet with a damaged PEM file exits instead of requesting a new certificate, so the file is quarantined, never
# deleted. A usable certificate stays. So does kubelet-server*, because replacing it needs another CSR approval.
has_usable_certificate() {
    [ -e "$KUBELET_CERT" ] && [ "$(file::sha256 "$KUBELET_CERT")" != "$UNUSABLE" ] &&
        x509::has_matching_key "$KUBELET_CERT"
}

if { [ -e "$KUBELET_CERT" ] || [ -L "$KUBELET_CERT" ]; } && ! has_usable_certificate; then
    quarantine=$RUN_DIR/quarantine/restart-$attempt
    mkdir -p "$quarantine"
    target=$(readlink -f "$KUBELET_CERT" || :)
    # A cluster-admin credential is never kept.
    if [ -f "$target" ] && x509::contains_admin "$target" &&
        [ "$ADMIN_FINDING" = 'a credential of system:masters' ]; then
        rm -f "$target"
    fi
    case $target in
    "$(readlink -f "$KUBELET_PKI")"/kubelet-client-*)
        if [ -e "$target" ]; then
            mv -n "$target" "$quarantine/"
        fi
        ;;
    esac
    if [ -e "$KUBELET_CERT" ] || [ -L "$KUBELET_CERT" ]; then
        mv -n "$KUBELET_CERT" "$quarantine/"
    fi
    cpr::log "moved an unusable client certificate to ${quarantine#"$ROOT"}"
fi
systemd::restart kubelet
cpr::log 'restarted the kubelet'
finish_when_started yes
