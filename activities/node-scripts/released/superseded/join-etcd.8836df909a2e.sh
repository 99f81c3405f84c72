# join-etcd.sh NODE start PEER_URL ROLE OTHERS: starts etcd without data, as the learner that was just added at PEER_URL.
# This run must have stopped etcd here. OTHERS: the other members, as in --initial-cluster.
# join-etcd.sh NODE finish: restarts the API server, unless `start` did: its cache may hold the old member's data.
# uses: container etcd-gateway etcd-member etcd-stop
node=$1 phase=$2 peer_url=${3:-} role=${4:-} others=${5:-}
expect_node "$node"
lock
refuse_late
changed=no
# etcd was already stopped when this run began.
[ -e "$kept" ] || kept=$last_manifest

# Keeps every other setting of the manifest. With `existing`, etcd never starts a cluster of its own again.
write_joining_manifest() {
    local members
    read_manifest "$kept"
    members=$others,${flag[name]:-}=$peer_url
    [ "${flag[initial-advertise-peer-urls]:-}" = "$peer_url" ] || precondition "the etcd manifest does not have the peer URL $peer_url"
    [[ $members =~ ^([A-Za-z0-9._-]+=https?://[][A-Za-z0-9.:-]+,?)+$ ]] || precondition "'$members' is not a valid member list"
    awk -v members="$members" '
        /^ *- ["\047]?--initial-cluster-state=/ { next }
        /^ *- ["\047]?--initial-cluster=/ {
            sub(/-.*/, "")
            print $0 "- --initial-cluster=" members
            print $0 "- --initial-cluster-state=existing"
            next
        }
        { print }' "$kept" >"$work/etcd.yaml"
    read_manifest "$work/etcd.yaml"
    [ "${flag[initial-cluster]:-} ${flag[initial-cluster-state]:-}" = "$members existing" ] ||
        precondition 'the etcd manifest has no --initial-cluster flag in the form that kubeadm writes'
    kept=$work/etcd.yaml
}
start() {
    if [ ! -e "$aside/joining" ]; then
        [ "$role" = learner ] || precondition "a $role is listed at $peer_url, but this run has not started etcd here"
        [ -e "$kept" ] && [ ! -e "$manifest" ] || precondition "${manifest#"$root"} was recreated in the meantime: move it to ${last_manifest#"$root"}"
        [ ! -e "$member" ] || precondition "data has appeared in ${member#"$root"} since etcd was stopped: move it elsewhere"
        : >"$aside/joining"
        sync "$aside"
    fi
    if [ ! -e "$manifest" ]; then
        write_joining_manifest
        link_manifest || fail "${manifest#"$root"} could not be written"
        changed=yes
    fi
    # The kubelet first updates the mirror pod, and waits minutes for an API server that has no etcd.
    restart_kubelet_unless_started 0
    [ "$kubelet_restarted" = no ] || : >"$aside/api-server-restarted"
}
finish() {
    [ -d "$aside" ] && [ ! -e "$aside/joined" ] || return 0
    [ -e "$aside/api-server-restarted" ] || stop_api_server
    clear_back_off 'kube-system/kube-(apiserver|controller-manager|scheduler)' >/dev/null || runtime_failed
    : >"$aside/joined"
    changed=yes
}
case $phase in
start) start ;;
finish) finish ;;
*) fail "'$phase' is not a valid phase" ;;
esac
say changed "$changed"
end ok
