# keep-kubelet-traces.sh NODE: saves diagnostics that a restart would destroy to traces/ in the run's directory: the
# last hour of the kubelet's journal and its state in /proc, but not its environment or memory. The directory is created
# atomically and never overwritten.

NODE=$1
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
kept=$RUN_DIR/traces
cpr::report directory "${kept#"$ROOT"}"
if [ -e "$kept" ]; then
    cpr::report changed no
    cpr::finish ok
fi
mkdir -p "$RECOVERY_DIR" "$RUN_DIR"
rm -rf "$RECOVERY_DIR/.$CPR_RUN".unfinished.*
free=$(file::free_bytes "$RECOVERY_DIR")
if ! [ "$free" -gt 67108864 ]; then
    cpr::fail "only $free bytes are free under /var/lib/kubelet-recovery, and the diagnostics may need 64 MiB"
fi
partial=$(mktemp -d "$RECOVERY_DIR/.$CPR_RUN.unfinished.XXXXXX")
cpr::remove_on_exit "$partial"
{ timeout 20 journalctl -u kubelet --since '1 hour ago' -o short-iso-precise -q --no-pager 2>/dev/null || :; } |
    tail -c 33554432 >"$partial/journal"
pid=$(systemctl show kubelet -p MainPID --value)
process=$ROOT/proc/${pid:-0}
if [ "${pid:-0}" != 0 ] && [ -d "$process" ]; then
    # The process may exit in the meantime.
    cat "$process/status" >"$partial/status" || :
    for task in "$process/task"/*; do
        printf '%s %s: %s\n' "${task##*/}" "$(awk '/^State:/ { print $2 }' "$task/status")" \
            "$(tr -d '\0' <"$task/wchan")" || :
        cat "$task/stack" || :
    done 2>/dev/null | head -c 4194304 >"$partial/threads" || :
    { timeout 5 ss -tnp 2>/dev/null | grep -F "pid=$pid," || :; } | head -c 1048576 >"$partial/connections"
fi
sync -f "$partial"
mv -T "$partial" "$kept"
sync -f "$RECOVERY_DIR"
cpr::log "saved kubelet diagnostics in ${kept#"$ROOT"}"
cpr::report changed yes
cpr::finish ok
