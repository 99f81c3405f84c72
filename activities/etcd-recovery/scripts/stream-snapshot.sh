# stream-snapshot.sh NODE SHA256: sends this run's snapshot between the marker lines. Read-only, takes no lock.
# uses: etcd-member

NODE=$1
expected=$2
cpr::expect_node "$NODE"
file=$RUN_DIR/snapshot.db
[ -f "$file" ] || cpr::refuse "${file#"$ROOT"} does not exist"
# The lowest CPU priority is rarely scheduled on a busy master, so use it only for large snapshots.
if [ "$(stat -c %s "$file")" -gt 134217728 ]; then
    etcd::lower_priority
else
    etcd::lower_io_priority
fi
grep -qxF "sha256=$expected" "$RUN_DIR/snapshot.record" || cpr::refuse "${file#"$ROOT"} is not the verified snapshot"
stream::send_file "$file"
cpr::finish ok
