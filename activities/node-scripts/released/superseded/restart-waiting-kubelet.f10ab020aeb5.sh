# restart-waiting-kubelet.sh NODE ATTEMPT SEEN: restarts a kubelet that is waiting for its client certificate, so that
# it submits one new, identifiable CSR. Stops only the process with InvocationID SEEN, at most once per ATTEMPT.
# Containers keep running.
# uses: credentials ask-api
node=$1 attempt=$2 seen=$3
expect_node "$node"
lock
[[ $attempt =~ ^[0-9]{1,4}$ ]] || fail "attempt '$attempt' is not a number"
[[ $seen =~ ^[A-Za-z0-9-]{1,64}$ ]] || fail "'$seen' is not a valid InvocationID"
# Kept in /run, because a reboot restarts the kubelet anyway.
mark=$run_state/waiting-$CPR_RUN-$attempt
declare -A is=()
look_at_unit() { # sets is, by property
    local line
    while IFS= read -r line; do is[${line%%=*}]=${line#*=}; done < \
        <(systemctl show kubelet -p LoadState,ActiveState,SubState,Result,ExecMainStartTimestamp,InvocationID)
}
await_start() { # CHANGED
    local pause
    for pause in $(printf '0.05 %.0s' {1..40}) $(printf '0.25 %.0s' {1..232}); do
        look_at_unit
        if [ "${is[ActiveState]}" = active ] && [ "${is[InvocationID]}" != "$seen" ]; then
            say changed "$1"
            end ok
        fi
        sleep "$pause"
    done
    fail "the kubelet was not active 60 s after its restart: it is ${is[ActiveState]}, ${is[SubState]}, result ${is[Result]}"
}
is_done() {
    [ "${is[InvocationID]}" != "$seen" ] || { [ -e "$mark" ] && [ "$(<"$mark")" != "$seen" ]; }
}
look_at_unit
[ "${is[LoadState]:-}" = loaded ] || precondition 'kubelet.service does not exist on this node'
# The kubelet may have received its certificate or been restarted since it was observed.
if openssl x509 -in "$current" -noout -checkend 0 >/dev/null 2>&1 || { is_done && [ "${is[ActiveState]}" = active ]; }; then say changed no; end ok; fi
if is_done; then await_start no; fi
prove_means bootstrap
printf '%s\n' "$seen" >"$mark.new"
mv "$mark.new" "$mark"
# systemd refuses a sixth start within ten seconds.
systemctl reset-failed kubelet || :
systemctl restart --no-block kubelet
note 'restarted the kubelet, which is waiting for its client certificate'
await_start yes
