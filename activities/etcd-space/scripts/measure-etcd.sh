# measure-etcd.sh NODE [usage | objects SECONDS]: reports the local member's database usage, whether it responds, and
# its image. `usage` omits the image, which only a plan needs. With `objects`, reports the size of each resource type,
# as far as measured within SECONDS. Read-only, takes no lock.
# uses: etcd-membership etcd-tools etcd-space etcd-object-sizes

NODE=$1
mode=${2:-}
seconds=${3:-90}
cpr::expect_node "$NODE"
if [ "$mode" = objects ]; then
    etcd::lower_priority
    [[ $seconds =~ ^[0-9]{1,3}$ ]] || cpr::fail "'$seconds' is not a valid number of seconds"
    space::measure_objects "$seconds"
    cpr::report kinds "$(cat "$WORK_DIR/kinds")"
    cpr::report unweighed "$UNMEASURED_OBJECTS"
    cpr::finish ok
fi
MEMBER_QUERIES=(read alarms)
member::probe 8 "${MEMBER_QUERIES[@]}" 3>&- 4>&- &
probing=$!
space::measure
wait "$probing"
member::report_responses
if [ "$mode" != usage ]; then
    platform::report_etcd_image
fi
cpr::report file "$DB_BYTES"
cpr::report used "$DB_USED_BYTES"
cpr::report quota "$DB_QUOTA_BYTES"
cpr::report free "$(file::free_bytes "$ETCD_DATA_DIR")"
if etcd::data_is_on_other_disk; then
    cpr::report snapshotFree "$(file::free_bytes "$ROOT/var/lib")"
fi
cpr::report directory "${ETCD_DATA_DIR#"$ROOT"}"
cpr::report defragmenting "$DEFRAG_RUNNING"
cpr::report failed "$DEFRAG_FAILED"
cpr::report release "$(space::etcd_version)"
cpr::report leader "$(awk '$1 == "etcd_server_is_leader" { print $2 }' "$WORK_DIR/metrics")"
cpr::report learner "$(awk '$1 == "etcd_server_is_learner" { print $2 }' "$WORK_DIR/metrics")"
cpr::finish ok
