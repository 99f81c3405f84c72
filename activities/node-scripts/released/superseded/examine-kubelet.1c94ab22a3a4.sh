# examine-kubelet.sh NODE: why its kubelet may say nothing, or not get through. Changes nothing, takes no lock.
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
    [ "${is[LoadState]}" != masked ] || stopped="$runtime_unit.service is masked, so somebody does not want it to run"
fi
look_twice
own_name
say unit "$unit"
say healthz "$kubelet"
say runtime.unit "$runtime_unit"
say runtime.state "${stopped:-$runtime}"
say stuckIn "$stuck"

# How the process is, what its threads wait for, and the end of its journal.
pid=${is[MainPID]:-0}
{
    if [ "$pid" != 0 ] && [ -e "$root/proc/$pid/status" ]; then
        say process "$(awk '/^(State|Threads):/ { print $1 $2 }' "$root/proc/$pid/status")"
        for file in "$root/proc/$pid/task"/*/wchan; do
            read -r wait 2>/dev/null <"$file" || :
            printf '%s\n' "${wait:-?}"
        done | sort | uniq -c | sort -rn | awk '{ waits = waits (NR > 1 ? ", " : "") $1 " in " $2 } END { print "its threads wait: " waits }'
    fi
    timeout 5 journalctl -u kubelet -n 12 -o short-iso -q --no-pager 2>/dev/null | cut -c1-400 || :
} >"$work/traces"
say traces "$(<"$work/traces")"

# The disk with the least room of those that it writes to, and one that takes nothing, whatever its room: read-only, or without inodes.
fullest='' least='' writable=yes
while read -r file blocks size inodes all; do
    free=$((blocks * size)) full=no
    if [ ! -w "$file" ] || { [ "$all" != 0 ] && [ "$inodes" = 0 ]; }; then full=yes; fi
    if [ -z "$fullest" ] || { [ "$writable" = yes ] && { [ "$full" = yes ] || [ "$free" -lt "$least" ]; }; }; then fullest=$file least=$free; fi
    if [ "$full" = yes ]; then writable=no; fi
done < <(exec stat -f -c '%n %a %S %d %c' "$root/var/lib/kubelet" "$root/var/log" "$root/run" 2>/dev/null)
[ -n "$fullest" ] || fail 'no directory that the kubelet writes to could be looked at'
say disk.path "${fullest#"$root"}"
say disk.free "$least"
say disk.writable "$writable"

named=no who=no current_file=$(readlink -f "$current" || :)
certificate
at=${EPOCHREALTIME:-$(date +%s.%6N)}
printf -v now '%(%FT%T)T' "${at%.*}"
say nodeTime "$now.${at:(-6):3}Z"
end ok
