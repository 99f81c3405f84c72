# examine-kubelet.sh NODE [HANG]: checks why the kubelet is unresponsive or cannot reach the API. HANG is the `hang`
# that the previous call reported. Read-only, takes no lock.
# uses: kubelet-client-files kubelet-stalled unit-dependencies

NODE=$1
cpr::expect_node "$NODE"
stalled::test_api_access
cpr::report api.accepted "$ACCEPTED"
cpr::report api.fault "$API_FAULT"
cpr::report api.detail "$API_DETAIL"

stalled::find_runtime
systemd::probe "${RUNTIME_UNIT:-kubelet}"
stopped=''
if [ -n "$RUNTIME_UNIT" ] && systemd::is_stopped; then
    stopped=stopped
    if [ "${UNIT_STATE[LoadState]}" = masked ]; then
        stopped="$RUNTIME_UNIT.service is masked, so it was disabled on purpose"
    fi
fi
stalled::probe_twice "${2:-}"
node::read_kubelet_settings
cpr::report unit "$KUBELET_PROPERTIES"
cpr::report healthz "$KUBELET_STATE"
cpr::report runtime.unit "$RUNTIME_UNIT"
cpr::report runtime.state "${stopped:-$RUNTIME_STATE}"
cpr::report hang "$CONFIRMED_HANG"
cpr::report stuckIn "$STUCK_STACKS"

# The process state, the wait channels of its threads, and the end of its journal.
pid=${UNIT_STATE[MainPID]:-0}
{
    if [ "$pid" != 0 ] && [ -e "$ROOT/proc/$pid/status" ]; then
        cpr::report process "$(awk '/^(State|Threads):/ { print $1 $2 }' "$ROOT/proc/$pid/status")"
        for file in "$ROOT/proc/$pid/task"/*/wchan; do
            read -r wait 2>/dev/null <"$file" || :
            printf '%s\n' "${wait:-?}"
        done | sort | uniq -c | sort -rn |
            awk '{ waits = waits (NR > 1 ? ", " : "") $1 " in " $2 } END { print "threads waiting: " waits }'
    fi
    timeout 5 journalctl -u kubelet -n 12 -o short-iso -q --no-pager 2>/dev/null | cut -c1-400 || :
} >"$WORK_DIR/traces"
cpr::report traces "$(<"$WORK_DIR/traces")"

# Of the disks that the kubelet writes to, report an unwritable one (read-only or out of inodes), or else the fullest.
fullest=''
least=''
writable=yes
while read -r file blocks size inodes all; do
    free=$((blocks * size))
    full=no
    if [ ! -w "$file" ] || { [ "$all" != 0 ] && [ "$inodes" = 0 ]; }; then
        full=yes
    fi
    if [ -z "$fullest" ] || { [ "$writable" = yes ] && { [ "$full" = yes ] || [ "$free" -lt "$least" ]; }; }; then
        fullest=$file
        least=$free
    fi
    if [ "$full" = yes ]; then
        writable=no
    fi
done < <(exec stat -f -c '%n %a %S %d %c' "$ROOT/var/lib/kubelet" "$ROOT/var/log" "$ROOT/run" 2>/dev/null)
[ -n "$fullest" ] || cpr::fail 'could not inspect any directory that the kubelet writes to'
cpr::report disk.path "${fullest#"$ROOT"}"
cpr::report disk.free "$least"
cpr::report disk.writable "$writable"

USES_CURRENT_CERT=no
IDENTITY_ACCEPTED=no
CURRENT_CERT_FILE=$(readlink -f "$KUBELET_CERT" || :)
kubelet::report_certificate
at=${EPOCHREALTIME:-$(date +%s.%6N)}
printf -v now '%(%FT%T)T' "${at%.*}"
cpr::report nodeTime "$now.${at:(-6):3}Z"
dependencies::report kubelet.service || [ -z "$stopped" ] || dependencies::report "$RUNTIME_UNIT.service" || :
cpr::finish ok
