# compact-etcd.sh NODE CLUSTER OWN: removes the history of all objects up to the revision that the cluster has now, through the member OWN
# of this master.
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
    end_with unknown "its member does not say at which revision it is: $(tail -n1 "$work/why" | cut -c1-300)"
revision=$(sed -n 's/^"Revision" : \([0-9]*\)$/\1/p' "$work/now" | head -n1)
[[ $revision =~ ^[1-9][0-9]+$ ]] || end_with unknown 'its member does not say at which revision it is'
note "compacts etcd at revision $revision"
changed=no
# Twice: a member frees the space of a compaction, and counts it as free, only with its next write; and under the alarm there is none but
# the second one.
for up_to in $((revision - 1)) "$revision"; do
    # It ends when the history is gone from this member. The others remove theirs meanwhile.
    if in_member 400 etcdctl --command-timeout=390s compaction "$up_to" --physical >"$work/reply" 2>&1; then changed=yes; continue; fi
    grep -q 'required revision has been compacted' "$work/reply" ||
        end_with unknown "etcd did not say that it is compacted: $(tail -n1 "$work/reply" | cut -c1-300)"
done
say changed $changed
say revision "$revision"
end ok
