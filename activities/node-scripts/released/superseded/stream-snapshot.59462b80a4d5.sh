# stream-snapshot.sh NODE SHA256: sends this run's snapshot between the marker lines. Read-only, takes no lock.
# uses: container etcd-member
node=$1 expected=$2
expect_node "$node"
file=$run_dir/snapshot.db
[ -f "$file" ] || precondition "${file#"$root"} does not exist"
# The lowest CPU priority is rarely scheduled on a busy master, so use it only for large snapshots.
if [ "$(stat -c %s "$file")" -gt 134217728 ]; then gently; else read_gently; fi
grep -qxF "sha256=$expected" "$run_dir/snapshot.record" || precondition "${file#"$root"} is not the verified snapshot"
stream_file "$file"
end ok
