# measure-etcd.sh NODE [objects SECONDS]: reports the local member's database usage and whether it responds. With
# `objects`, reports the size of each resource type, as far as measured within SECONDS. Read-only, takes no lock.
# uses: container etcd-gateway etcd-member etcd-space weigh-objects
node=$1 also=${2:-} seconds=${3:-90}
expect_node "$node"
if [ "$also" = objects ]; then
    gently
    [[ $seconds =~ ^[0-9]{1,3}$ ]] || fail "'$seconds' is not a valid number of seconds"
    weigh_objects "$seconds"
    say kinds "$(cat "$work/kinds")"
    say unweighed "$unweighed"
    end ok
fi
# Linearizable, so it needs a quorum. Any key works, even a nonexistent one.
ask_etcd localhost 8 v3/kv/range '{"key":"aGVhbHRo","keys_only":true}' >"$work/read" 3>&- 4>&- & reading=$!
ask_etcd localhost 8 v3/maintenance/alarm '{"action":"GET"}' >"$work/alarms" 3>&- 4>&- & listing=$!
measure
say file "$file"
say used "$used"
say quota "$quota"
say free "$(free_bytes "$data")"
if is_other_file_system; then say snapshotFree "$(free_bytes "$root/var/lib")"; fi
say directory "${data#"$root"}"
say defragmenting "$defragmenting"
say failed "$failed"
say release "$(release)"
say leader "$(awk '$1 == "etcd_server_is_leader" { print $2 }' "$work/metrics")"
say learner "$(awk '$1 == "etcd_server_is_learner" { print $2 }' "$work/metrics")"
if wait "$reading"; then say read "$(head -c 65536 "$work/read")"; else say unanswered "$(last_error)"; fi
if wait "$listing"; then say alarms "$(head -c 65536 "$work/alarms")"; fi
end ok
