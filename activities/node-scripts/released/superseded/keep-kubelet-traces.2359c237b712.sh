# keep-kubelet-traces.sh NODE: copies what a restart would wipe out to traces/ in the run's directory: the kubelet's journal of the last hour,
# and what /proc shows of its process, but neither its environment nor its memory. It appears whole, and is never overwritten.
node=$1
expect_node "$node"
lock
refuse_late
kept=$run_dir/traces
say directory "${kept#"$root"}"
if [ -e "$kept" ]; then say changed no; end ok; fi
mkdir -p -m 700 "$recovery" "$run_dir"
rm -rf "$recovery/.$CPR_RUN".unfinished.*
free=$(df -PB1 "$recovery" | awk 'NR == 2 { print $4 }')
[ "$free" -gt 67108864 ] || fail "only $free bytes are free under /var/lib/kubelet-recovery, and the traces may need 64 MiB"
unfinished=$(mktemp -d "$recovery/.$CPR_RUN.unfinished.XXXXXX")
{ timeout 20 journalctl -u kubelet --since '1 hour ago' -o short-iso-precise -q --no-pager 2>/dev/null || :; } | tail -c 33554432 >"$unfinished/journal"
pid=$(systemctl show kubelet -p MainPID --value)
process=$root/proc/${pid:-0}
if [ "${pid:-0}" != 0 ] && [ -d "$process" ]; then
    # It may end meanwhile.
    cat "$process/status" >"$unfinished/status" || :
    for task in "$process/task"/*; do
        printf '%s %s: %s\n' "${task##*/}" "$(awk '/^State:/ { print $2 }' "$task/status")" "$(tr -d '\0' <"$task/wchan")" || :
        cat "$task/stack" || :
    done 2>/dev/null | head -c 4194304 >"$unfinished/threads" || :
    { timeout 5 ss -tnp 2>/dev/null | grep -F "pid=$pid," || :; } | head -c 1048576 >"$unfinished/connections"
fi
sync -f "$unfinished"
mv -T "$unfinished" "$kept"
unfinished=''
sync -f "$recovery"
note "kept the traces of the kubelet in ${kept#"$root"}"
say changed yes
end ok
