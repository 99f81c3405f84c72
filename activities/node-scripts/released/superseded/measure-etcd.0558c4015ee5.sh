# measure-etcd.sh NODE [objects SECONDS]: how full the database of this master's etcd is, and whether its member answers; with `objects`
# what those of each kind take, as far as it is known after so many seconds. Changes nothing, takes no lock.
node=$1 also=${2:-} seconds=${3:-90}
expect_node "$node"
if [ "$also" = objects ]; then
    gently
    [[ $seconds =~ ^[0-9]{1,3}$ ]] || fail "'$seconds' is no number of seconds"
    weigh_objects "$seconds"
    say kinds "$(cat "$work/kinds")"
    say unweighed "$unweighed"
    end ok
fi
# Linearizable: a majority has to agree. Any key will do, also one that does not exist.
ask_here "$work/read" v3/kv/range '{"key":"aGVhbHRo","keys_only":true}' 3>&- 4>&- & reading=$!
ask_here "$work/alarms" v3/maintenance/alarm '{"action":"GET"}' 3>&- 4>&- & listing=$!
measure
say file "$file"
say used "$used"
say quota "$quota"
say free "$(free_beside)"
say defragmenting "$defragmenting"
say failed "$failed"
say release "$(release)"
say leader "$(awk '$1 == "etcd_server_is_leader" { print $2 }' "$work/metrics")"
say learner "$(awk '$1 == "etcd_server_is_learner" { print $2 }' "$work/metrics")"
if wait "$reading"; then say read "$(head -c 65536 "$work/read")"; else say unanswered "$(why_unanswered)"; fi
if wait "$listing"; then say alarms "$(head -c 65536 "$work/alarms")"; fi
end ok
