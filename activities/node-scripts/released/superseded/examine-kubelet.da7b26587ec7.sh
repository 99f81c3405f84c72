# examine-kubelet.sh NODE [HANG]: checks why the kubelet is unresponsive or cannot reach the API. HANG is the `hang` that
# the previous call reported. Read-only, takes no lock.
# uses: container credentials ask-api ask-together kubelet-certificates kubelet-credentials kubelet-stalled
node=$1
expect_node "$node"
ask_as_kubelet
say api.accepted "$accepted"
say api.fault "$fault"
say api.detail "$detail"

find_runtime
look_at_unit "${runtime_unit:-kubelet}"
stopped=''
if [ -n "$runtime_unit" ] && is_stopped; then
    stopped=stopped
    [ "${is[LoadState]}" != masked ] || stopped="$runtime_unit.service is masked, so it was disabled on purpose"
fi
look_twice "${2:-}"
own_name
say unit "$unit"
say healthz "$kubelet"
say runtime.unit "$runtime_unit"
say runtime.state "${stopped:-$runtime}"
say hang "$hang"
say stuckIn "$stuck"

# The process state, the wait channels of its threads, and the end of its journal.
pid=${is[MainPID]:-0}
{
    if [ "$pid" != 0 ] && [ -e "$root/proc/$pid/status" ]; then
        say process "$(awk '/^(State|Threads):/ { print $1 $2 }' "$root/proc/$pid/status")"
        for file in "$root/proc/$pid/task"/*/wchan; do
            read -r wait 2>/dev/null <"$file" || :
            printf '%s\n' "${wait:-?}"
        done | sort | uniq -c | sort -rn | awk '{ waits = waits (NR > 1 ? ", " : "") $1 " in " $2 } END { print "threads waiting: " waits }'
    fi
    timeout 5 journalctl -u kubelet -n 12 -o short-iso -q --no-pager 2>/dev/null | cut -c1-400 || :
} >"$work/traces"
say traces "$(<"$work/traces")"

# Of the disks that the kubelet writes to, report an unwritable one (read-only or out of inodes), or else the fullest.
fullest='' least='' writable=yes
while read -r file blocks size inodes all; do
    free=$((blocks * size)) full=no
    if [ ! -w "$file" ] || { [ "$all" != 0 ] && [ "$inodes" = 0 ]; }; then full=yes; fi
    if [ -z "$fullest" ] || { [ "$writable" = yes ] && { [ "$full" = yes ] || [ "$free" -lt "$least" ]; }; }; then fullest=$file least=$free; fi
    if [ "$full" = yes ]; then writable=no; fi
done < <(exec stat -f -c '%n %a %S %d %c' "$root/var/lib/kubelet" "$root/var/log" "$root/run" 2>/dev/null)
[ -n "$fullest" ] || fail 'could not inspect any directory that the kubelet writes to'
say disk.path "${fullest#"$root"}"
say disk.free "$least"
say disk.writable "$writable"

named=no who=no current_file=$(readlink -f "$current" || :)
certificate
at=${EPOCHREALTIME:-$(date +%s.%6N)}
printf -v now '%(%FT%T)T' "${at%.*}"
say nodeTime "$now.${at:(-6):3}Z"
end ok
