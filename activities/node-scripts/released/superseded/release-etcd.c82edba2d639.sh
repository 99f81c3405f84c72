# release-etcd.sh NODE [CURRENT TARGET]: restores a fenced master's manifest and clears the kubelet's back-off for etcd,
# which has no data and waits for the operator to add it as a learner. CURRENT and TARGET: the node's pod revisions in
# the restored data.
# uses: container etcd-gateway etcd-member etcd-stop etcd-quorum
node=$1
expect_node "$node"
lock
refuse_late
changed=no
if [ ! -e "$manifest" ] && [ ! -e "$aside/released" ]; then
    [ ! -e "$member" ] || precondition "data has appeared in ${member#"$root"} since the node was fenced: move it elsewhere"
fi
if [ -d "$aside" ]; then : >"$aside/released"; sync "$aside"; fi
if [ ! -e "$manifest" ] && [ -e "$kept" ]; then
    [ $# -lt 3 ] || lower_pod_revision "$2" "$3"
    put_manifest_back
    changed=yes
fi
flock -u 9
# Since OpenShift 4.18, the first start always fails, because a sidecar has not written revision.json yet.
say lastError "$(clear_back_off openshift-etcd/etcd || :)"
say changed $changed
end ok
