# unfence-etcd.sh NODE: puts back the data and the manifest that this run has set aside, and removes what it has prepared. Whoever calls
# it begins with the master that was to be restored: once that one is marked, it is never started, and the old members may come back.
node=$1
expect_node "$node"
lock
! has_started || precondition 'this run has started etcd here: old members beside it would be a second cluster'
mark_aborted
end_tools
changed=no
[ ! -d "$aside" ] || changed=yes
if [ -e "$aside/member" ]; then
    stop_etcd
    [ ! -e "$member" ] || precondition "there is other data in ${member#"$root"}: the old one stays in ${aside#"$root"}"
    [ ! -e "$aside/revision.json" ] || mv -fT "$aside/revision.json" "$data/revision.json"
    mv -T "$aside/member" "$member"
    sync -f "$data"
    note "put ${member#"$root"} back"
fi
put_manifest_back
rm -rf "$prepared" "$kept" "$kept".* "$aside/revision.json" "$restores/$CPR_RUN.revision" "$data/.cpr-snapshot-$CPR_RUN".*
[ ! -d "$aside" ] || rmdir --ignore-fail-on-non-empty "$aside"
say changed $changed
end ok
