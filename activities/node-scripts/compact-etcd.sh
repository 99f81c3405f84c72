# compact-etcd.sh NODE CLUSTER OWN: compacts etcd up to its current revision, through the local member OWN.
# uses: container etcd-gateway etcd-member etcd-space
node=$1 cluster=$2 own=$3
expect_node "$node"
lock
refuse_late
find_member "$node"
list_members
expect_member "$cluster" "$own"
measure
expect_sound
in_member 10 etcdctl --command-timeout=8s -w fields get health --keys-only >"$work/now" 2>"$work/why" ||
    end_with unknown "could not read the revision of the local member: $(last_error "$work/why")"
revision=$(sed -n 's/^"Revision" : \([0-9]*\)$/\1/p' "$work/now" | head -n1)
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
say changed $changed
say revision "$revision"
end ok
