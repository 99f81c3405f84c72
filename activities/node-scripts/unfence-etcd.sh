# unfence-etcd.sh NODE: restores the data and manifest that this run quarantined, and removes the prepared data. The
# caller must start with the master that was to be restored: once that master is marked as aborted, the restored etcd
# can never start, so the old members can safely return.
# uses: container etcd-gateway etcd-member etcd-stop etcd-quorum etcd-tools etcd-tools-pod
node=$1
expect_node "$node"
lock_etcd_data
! has_started || precondition 'this run has already started etcd on this node: the old members would form a second cluster'
mark_aborted
end_tools
changed=no
[ ! -d "$aside" ] || changed=yes
if [ -e "$aside/member" ]; then
    stop_etcd
    [ ! -e "$member" ] || precondition "there is other data in ${member#"$root"}: the old data stays in ${aside#"$root"}"
    [ ! -e "$aside/revision.json" ] || mv -fT "$aside/revision.json" "$data/revision.json"
    mv -T "$aside/member" "$member"
    sync -f "$data"
    note "restored ${member#"$root"}"
fi
put_manifest_back
rm -rf "$prepared" "$run_dir/.snapshot.new" "$kept" "$kept".* "$aside/revision.json" "$restores/$CPR_RUN".{revision,pods} "$data/.cpr-snapshot-$CPR_RUN".*
[ ! -d "$aside" ] || rmdir --ignore-fail-on-non-empty "$aside"
say changed $changed
end ok
