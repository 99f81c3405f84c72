# restart-waiting-kubelet.sh NODE ATTEMPT SEEN: restarts a kubelet that is waiting for its client certificate, so that
# it submits one new, identifiable CSR. Stops only the process with InvocationID SEEN, at most once per ATTEMPT.
# Containers keep running.
# uses: kubelet-api systemd

NODE=$1
attempt=$2
SEEN=$3
cpr::expect_node "$NODE"
cpr::lock
[[ $attempt =~ ^[0-9]{1,4}$ ]] || cpr::fail "attempt '$attempt' is not a number"
[[ $SEEN =~ ^[A-Za-z0-9-]{1,64}$ ]] || cpr::fail "'$SEEN' is not a valid InvocationID"
# Kept in /run, because a reboot restarts the kubelet anyway.
MARKER=$STATE_DIR/waiting-$CPR_RUN-$attempt

# Waits for the new process, reports the result and exits.
# Arguments: CHANGED
finish_when_started() {
    systemd::await_start kubelet "$SEEN" 60 ||
        systemd::fail_with_state 'the kubelet was not active 60 s after its restart'
    cpr::report changed "$1"
    cpr::finish ok
}

# Succeeds if the observed process is gone, or this attempt has already restarted another.
was_restarted() {
    [ "${UNIT_STATE[InvocationID]}" != "$SEEN" ] || { [ -e "$MARKER" ] && [ "$(<"$MARKER")" != "$SEEN" ]; }
}

systemd::probe kubelet
[ "${UNIT_STATE[LoadState]:-}" = loaded ] || cpr::refuse 'kubelet.service does not exist on this node'
# The kubelet may have received its certificate or been restarted since it was observed.
if openssl x509 -in "$KUBELET_CERT" -noout -checkend 0 >/dev/null 2>&1 ||
    { was_restarted && [ "${UNIT_STATE[ActiveState]}" = active ]; }; then
    cpr::report changed no
    cpr::finish ok
fi
if was_restarted; then
    finish_when_started no
fi
etcd::refuse_empty_start
kubelet_api::verify_credential bootstrap
printf '%s\n' "$SEEN" >"$MARKER.new"
mv "$MARKER.new" "$MARKER"
systemd::restart kubelet
cpr::log 'restarted the kubelet, which is waiting for its client certificate'
finish_when_started yes
