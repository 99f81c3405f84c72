# compact-etcd.sh NODE CLUSTER OWN: compacts etcd up to its current revision, through the local member OWN.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership etcd-space
node=$1 cluster=$2 own=$3
expect_node "$node"
lock
refuse_late
find_member "$node"
expect_member "$cluster" "$own"
measure
expect_sound
probe_member 8 read
require_response read 'the revision'
revision=$(jq -r .header.revision "$work/read")
[[ $revision =~ ^[1-9][0-9]+$ ]] || end_with unknown 'could not read the revision of the local member'
note "compacting etcd at revision $revision"
changed=no
# Compact twice: a member frees compacted space, and counts it as free, only on its next write. Under the alarm, the
# second compaction is the only such write.
for up_to in $((revision - 1)) "$revision"; do
    # Returns when this member has compacted. The others compact in the background.
    if in_member 400 etcdctl --command-timeout=390s compaction "$up_to" --physical >"$work/reply" 2>&1; then changed=yes; continue; fi
    grep -q 'required revision has been compacted' "$work/reply" ||
        end_with unknown "etcd did not confirm the compaction: $(last_error "$work/reply")"
done
# A repeated physical compaction changes nothing, and returns only when the member that receives it has finished. If
# one cannot be asked or takes longer, the caller watches the members' sizes instead.
others_finished() {
    local url urls asking=() one all=yes
    urls=$(jq -r --arg own "$own" '.members[] | select(.ID != $own) | .clientURLs[0] // "none"' "$work/members") || return
    # A loopback address would reach this member again.
    if grep -qE '^none$|//(localhost|127\.|0\.0\.0\.0|\[::1?\])' <<<"$urls"; then return 1; fi
    for url in $urls; do
        { endpoints=$url in_member 17 etcdctl --command-timeout=15s compaction "$revision" --physical 2>&1 || :; } |
            grep -c 'required revision has been compacted' >/dev/null &
        asking+=($!)
    done 3>&- 4>&-
    for one in "${asking[@]}"; do wait "$one" || all=no; done
    [ $all = yes ]
}
if others_finished; then say finished all; fi
say changed $changed
say revision "$revision"
end ok
