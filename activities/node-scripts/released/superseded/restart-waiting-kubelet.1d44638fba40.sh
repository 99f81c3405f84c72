# restart-waiting-kubelet.sh NODE ATTEMPT SEEN: restarts a kubelet that waits for its client certificate, so that it makes one new request, which can
# be told from all others. Only the process with the InvocationID SEEN is ended, and once for each attempt, however often this is run. Containers run on.
node=$1 attempt=$2 seen=$3
expect_node "$node"
lock
[[ $attempt =~ ^[0-9]{1,4}$ ]] || fail "attempt '$attempt' is not a number"
[[ $seen =~ ^[A-Za-z0-9-]{1,64}$ ]] || fail "'$seen' is no InvocationID"
# In /run, since after a reboot the kubelet has been started anew anyway.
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
[ "${is[LoadState]:-}" = loaded ] || precondition 'there is no unit kubelet.service on this node'
# It may have got its certificate, or been restarted by somebody, since it was looked at.
if openssl x509 -in "$current" -noout -checkend 0 >/dev/null 2>&1 || { is_done && [ "${is[ActiveState]}" = active ]; }; then say changed no; end ok; fi
if is_done; then await_start no; fi
prove_means bootstrap
printf '%s\n' "$seen" >"$mark.new"
mv "$mark.new" "$mark"
# systemd refuses the sixth start within ten seconds.
systemctl reset-failed kubelet || :
systemctl restart --no-block kubelet
note 'restarted the kubelet, which waits for its client certificate'
await_start yes
