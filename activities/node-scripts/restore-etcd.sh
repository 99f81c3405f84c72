# restore-etcd.sh NODE all|manifest: restores the data and manifest that this run quarantined, or only the manifest. The
# caller must check the member list first: a removed member's data must never be restored.
# uses: container etcd-gateway etcd-member etcd-stop
node=$1 what=$2
[ "$what" = all ] || [ "$what" = manifest ] || fail "'$what' is not a valid restore scope"
expect_node "$node"
lock_etcd_data
mark_aborted
report() { # CHANGED WHY
    say changed "$1"
    say why "$2"
    end ok
}
[ -d "$aside" ] || report no 'this run has not quarantined anything'
changed=no
stay_stopped() { report no "etcd stays stopped, because it has no data; its manifest is in ${last_manifest#"$root"}"; }
if [ "$what" = manifest ]; then
    if must_stay_stopped; then stay_stopped; fi
    [ -e "$manifest" ] || changed=yes
    put_manifest_back
    [ -e "$manifest" ] || fail "${manifest#"$root"} does not exist, and there is no copy to restore"
    report "$changed" "the manifest is in place; the quarantined files stay in ${aside#"$root"}"
fi
if [ -e "$aside/member" ]; then
    must_move_whole
    [ ! -e "$member" ] || precondition "there is new data in ${member#"$root"}: the old data stays in ${aside#"$root"}"
    take_manifest_out
    stop_etcd
    if [ -e "$member" ]; then
        put_manifest_back
        precondition "etcd has written new data to ${member#"$root"} in the meantime: the old data stays in ${aside#"$root"}"
    fi
    mv -nT "$aside/member" "$member"
    [ ! -e "$aside/member" ] || fail "${member#"$root"} was not restored"
    sync -f "$data"
    note "restored ${member#"$root"}"
    changed=yes
fi
if must_stay_stopped; then stay_stopped; fi
[ -e "$manifest" ] || changed=yes
put_manifest_back
[ -e "$manifest" ] || fail "${manifest#"$root"} does not exist, and there is no copy to restore"
rm -f "$aside/done" "$kept" "$kept".* "$aside"/.manifest.*
rmdir "$aside"
sync "${aside%/*}"
report "$changed" 'the original etcd data and manifest are in place'
