# keep-kubelet-traces.sh NODE: saves diagnostics that a restart would destroy to traces/ in the run's directory: the
# last hour of the kubelet's journal and its state in /proc, but not its environment or memory. The directory is created
# atomically and never overwritten.
node=$1
expect_node "$node"
lock
refuse_late
kept=$run_dir/traces
say directory "${kept#"$root"}"
if [ -e "$kept" ]; then say changed no; end ok; fi
mkdir -p "$recovery" "$run_dir"
rm -rf "$recovery/.$CPR_RUN".unfinished.*
free=$(free_bytes "$recovery")
[ "$free" -gt 67108864 ] || fail "only $free bytes are free under /var/lib/kubelet-recovery, and the diagnostics may need 64 MiB"
unfinished=$(mktemp -d "$recovery/.$CPR_RUN.unfinished.XXXXXX")
{ timeout 20 journalctl -u kubelet --since '1 hour ago' -o short-iso-precise -q --no-pager 2>/dev/null || :; } | tail -c 33554432 >"$unfinished/journal"
pid=$(systemctl show kubelet -p MainPID --value)
process=$root/proc/${pid:-0}
if [ "${pid:-0}" != 0 ] && [ -d "$process" ]; then
    # The process may exit in the meantime.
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
note "saved kubelet diagnostics in ${kept#"$root"}"
say changed yes
end ok
