# stage-snapshot.sh NODE check: returns the CAs that etcd trusts, and the free space for a snapshot. Read-only.
# stage-snapshot.sh NODE write SHA256 TIME: stores the snapshot that follows the script in the run's directory.
# uses: container etcd-gateway etcd-member
node=$1 phase=$2 expected=${3:-} time=${4:-}
expect_node "$node"
refuse_external_etcd
final=$run_dir/snapshot.db
say path "${final#"$root"}"
if [ "$phase" = check ]; then
    say authorities "$(etcd_authorities || :)"
    say free "$(free_bytes "$root/var/lib")"
    say sha256 "$(hash_of "$final")"
    end ok
fi
mkdir -p "${run_dir%/*}" "$run_dir"
# Cleanup knows this name.
part=$run_dir/.snapshot.$CPR_NONCE
remove_on_exit "$part"
before_failing() {
    rm -f "$part"
    rmdir --ignore-fail-on-non-empty "$run_dir"
}
cat <&7 >"$part" || fail "${part#"$root"} could not be written: $(last_error)"
[ "$(hash_of "$part")" = "$expected" ] || fail 'the snapshot did not arrive intact'
touch -d "$time" "$part"
sync "$part"
put_in_place "$part" "$final"
note "stored a snapshot from $time in ${final#"$root"}"
end ok
