# restart-kubelet.sh NODE ATTEMPT UNUSABLE MEANS: restarts the kubelet, once per attempt however often this is run. UNUSABLE is the
# hash of a client certificate that can be read and must not be started with (of another node, or of an unknown authority), or `none`.
# MEANS is what it is to go on with, proved with the API server directly before: `certificate`, `bootstrap`, or `none`.
# The InvocationID from before is written down first: another one means that it was restarted since.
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
[ "${is[LoadState]:-}" = loaded ] || precondition 'there is no unit kubelet.service on this node'
since() { look_at_unit; [ "${is[ActiveState]}" = "$1" ] && [ "${is[InvocationID]}" != "$(<"$mark")" ]; }
# One that takes longer than this script may wait is waited for again, not begun again: it would never get there.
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
prove_means "$means"
if [ ! -e "$mark" ]; then
    unbegun=''
    look_at_unit
    printf '%s\n' "${is[InvocationID]}" >"$mark.new"
    sync "$mark.new"
    mv "$mark.new" "$mark"
    sync "$run_dir"
fi

# A kubelet that finds a damaged pem exits instead of asking for a new one. Moved aside, never deleted; a certificate that can
# still be used stays where it is, and kubelet-server* is none of our business: without it serving needs another approval.
usable() { [ -e "$current" ] && [ "$(hash_of "$current")" != "$unusable" ] && holds_pair "$current"; }
if { [ -e "$current" ] || [ -L "$current" ]; } && ! usable; then
    aside=$run_dir/quarantine/restart-$attempt
    mkdir -p -m 700 "$aside"
    target=$(readlink -f "$current" || :)
    # Cluster-admin is not kept anywhere.
    if [ -f "$target" ] && holds_admin "$target" && [ "$found" = 'a credential of system:masters' ]; then rm -f "$target"; fi
    case $target in
    "$(readlink -f "$pki")"/kubelet-client-*) if [ -e "$target" ]; then mv -n "$target" "$aside/"; fi ;;
    esac
    if [ -e "$current" ] || [ -L "$current" ]; then mv -n "$current" "$aside/"; fi
    note "moved an unusable client certificate to ${aside#"$root"}"
fi
# systemd refuses the sixth start within ten seconds, and whoever was here before us may have used up the other five.
systemctl reset-failed kubelet || :
systemctl restart --no-block kubelet
note 'restarted the kubelet'
await_start yes
