# release-etcd.sh NODE [CURRENT TARGET]: gives a fenced master its manifest back, and ends the kubelet's back-off for etcd, which has no data
# and waits for the operator to add it as a learner. CURRENT and TARGET: the node's pod revisions in the restored data.
# uses: container etcd-gateway etcd-member etcd-stop etcd-quorum
node=$1
expect_node "$node"
lock
refuse_late
changed=no
if [ ! -e "$manifest" ] && [ ! -e "$aside/released" ]; then
    [ ! -e "$member" ] || precondition "somebody has put data into ${member#"$root"} since it was fenced: move it away"
fi
if [ -d "$aside" ]; then : >"$aside/released"; sync "$aside"; fi
if [ ! -e "$manifest" ] && [ -e "$kept" ]; then
    [ $# -lt 3 ] || lower_pod_revision "$2" "$3"
    put_manifest_back
    changed=yes
fi
flock -u 9
# From 4.18 on, the first start always fails: a sidecar has yet to write revision.json.
say lastError "$(clear_back_off openshift-etcd/etcd || :)"
say changed $changed
end ok
