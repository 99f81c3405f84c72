# restart-kubelet.sh NODE ATTEMPT UNUSABLE MEANS: restarts the kubelet, at most once per ATTEMPT.
# UNUSABLE: the hash of a readable client certificate that must not be used (wrong node or unknown CA), or `none`.
# MEANS: the credential that the kubelet will use, verified with the API server immediately beforehand: `certificate`,
# `bootstrap` or `none`.
# The InvocationID is recorded first. A different one means that the kubelet has been restarted since.
# uses: credentials ask-api
node=$1 attempt=$2 unusable=$3 means=$4
expect_node "$node"
lock
refuse_late
require_backup
[[ $attempt =~ ^[0-9]{1,4}$ ]] || fail "attempt '$attempt' is not a number"
mark=$run_dir/restart-$attempt
[ -e "$mark" ] || unbegun=yes
declare -A is=()
look_at_unit() { # sets is, by property
    local line
    while IFS= read -r line; do is[${line%%=*}]=${line#*=}; done < \
        <(systemctl show kubelet -p LoadState,ActiveState,SubState,Result,ExecMainStartTimestamp,InvocationID)
}
look_at_unit
[ "${is[LoadState]:-}" = loaded ] || precondition 'kubelet.service does not exist on this node'
since() { look_at_unit; [ "${is[ActiveState]}" = "$1" ] && [ "${is[InvocationID]}" != "$(<"$mark")" ]; }
# A retry keeps waiting for a slow start instead of restarting again, or the kubelet might never come up.
await_start() { # CHANGED
    local pause
    for pause in $(printf '0.05 %.0s' {1..40}) $(printf '0.25 %.0s' {1..232}); do
        if since active; then
            say changed "$1"
            say started "${is[ExecMainStartTimestamp]}"
            say invocation "${is[InvocationID]}"
            end ok
        fi
        sleep "$pause"
    done
    fail "the kubelet was not active 60 s after its restart: it is ${is[ActiveState]}, ${is[SubState]}, result ${is[Result]}"
}
if [ -e "$mark" ]; then
    if since active || since activating; then await_start no; fi
fi
refuse_empty_etcd
prove_means "$means"
if [ ! -e "$mark" ]; then
    unbegun=''
    look_at_unit
    printf '%s\n' "${is[InvocationID]}" >"$mark.new"
    sync "$mark.new"
    mv "$mark.new" "$mark"
    sync "$run_dir"
fi

# A kubelet with a damaged PEM file exits instead of requesting a new certificate, so the file is quarantined, never
# deleted. A usable certificate stays. So does kubelet-server*, because replacing it needs another CSR approval.
usable() { [ -e "$current" ] && [ "$(hash_of "$current")" != "$unusable" ] && holds_pair "$current"; }
if { [ -e "$current" ] || [ -L "$current" ]; } && ! usable; then
    aside=$run_dir/quarantine/restart-$attempt
    mkdir -p "$aside"
    target=$(readlink -f "$current" || :)
    # A cluster-admin credential is never kept.
    if [ -f "$target" ] && holds_admin "$target" && [ "$found" = 'a credential of system:masters' ]; then rm -f "$target"; fi
    case $target in
    "$(readlink -f "$pki")"/kubelet-client-*) if [ -e "$target" ]; then mv -n "$target" "$aside/"; fi ;;
    esac
    if [ -e "$current" ] || [ -L "$current" ]; then mv -n "$current" "$aside/"; fi
    note "moved an unusable client certificate to ${aside#"$root"}"
fi
# systemd refuses a sixth start within ten seconds, and earlier restarts may have used up the other five.
systemctl reset-failed kubelet || :
systemctl restart --no-block kubelet
note 'restarted the kubelet'
await_start yes
