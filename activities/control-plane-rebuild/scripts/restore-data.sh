# restore-data.sh MACHINE run SHA256 IMAGE PEER_URL BUMP | rollback: restores the snapshot that follows the script as
# the data of a new etcd cluster with one member. The data comes before the manifests, so etcd can never start empty.
# uses: etcd-tools blank-machine

blank::begin "$@"
shift 5
scratch=$ETCD_DATA_DIR/.cpr-restore-$CPR_RUN

# Removes the temporary pod, and any that a killed attempt has left.
remove_tools_pod() {
    local pod
    container::crictl 8 pods --quiet --name '^cpr-etcd-tools$' | while read -r pod; do
        container::crictl 30 rmp --force "$pod" >/dev/null
    done
}

# Links etcd's programs from the image. There is no kubelet yet, so the runtime starts a container directly.
# Arguments: IMAGE
find_tools() {
    local parent container
    # The image has no `sleep`, so etcdctl waits for a socket that does not exist.
    jq -n --arg image "$1" '{metadata: {name: "etcdctl"}, image: {image: $image}, command: ["etcdctl",
        "--endpoints=unix://none:0", "--dial-timeout=5m", "--command-timeout=5m", "alarm", "list"]}' \
        >"$WORK_DIR/container.json"
    # containerd needs a slice with the systemd cgroup driver. Network mode 2 is the host's.
    for parent in '' system.slice; do
        remove_tools_pod
        jq -n --arg uid "$CPR_NONCE" --arg parent "$parent" '{
            metadata: {name: "cpr-etcd-tools", namespace: "kube-system", uid: $uid},
            linux: {cgroup_parent: $parent, security_context: {namespace_options: {network: 2}}}}' >"$WORK_DIR/pod.json"
        if container=$(container::crictl 120 run --no-pull "$WORK_DIR"/{container,pod}.json); then
            etcd_tools::link "$container"
            remove_tools_pod
            return 0
        fi
    done
    cpr::fail "could not start a container from $1: $(cpr::last_error)"
}

if [ "$1" = rollback ]; then
    blank::begin_rollback
    [ ! -e "$ETCD_MANIFEST" ] || cpr::refuse "etcd's manifest is still in place, so etcd would start without data"
    remove_tools_pod
    blank::delete_etcd_data
    rm -rf "$scratch" "$RUN_DIR/data-done"
    blank::finish 'deleted the restored data'
fi

blank::claim
if [ -e "$RUN_DIR/data-done" ]; then
    cat <&7 >/dev/null
    blank::finish 'the data is already restored'
fi
[ ! -e "$ETCD_MANIFEST" ] || cpr::refuse 'etcd was installed on the machine outside this run'
ETCD_POD[image]=$3
find_tools "$3"
platform::find_restore_tool
blank::delete_etcd_data
rm -rf "$scratch"
cpr::remove_on_exit "$scratch"
mkdir -p "$scratch"
chmod 700 "$ETCD_DATA_DIR"
cat <&7 >"$scratch/snapshot.db"
[ "$(file::sha256 "$scratch/snapshot.db")" = "$2" ] || cpr::abort unknown 'the snapshot did not arrive intact'
# The token gives the cluster a new ID, so an old member that returns cannot talk to it.
platform::run_etcd_tool 900 "$RESTORE_TOOL" snapshot restore "$scratch/snapshot.db" --data-dir "$scratch/restored" \
    --name "$NODE" --initial-cluster "$NODE=$4" --initial-advertise-peer-urls "$4" \
    --initial-cluster-token "cpr-$CPR_RUN" --bump-revision "$5" --mark-compacted >/dev/null ||
    cpr::fail "$RESTORE_TOOL snapshot restore failed: $(cpr::last_error)"
mv -T "$scratch/restored/member" "$ETCD_DATA_DIR/member"
if etcd::has_separate_wal; then
    mkdir -p "$ETCD_WAL_DIR"
    mv "$ETCD_DATA_DIR"/member/wal/*.wal "$ETCD_WAL_DIR/"
fi
sync "$ETCD_DATA_DIR"/member/snap/* "$ETCD_WAL_DIR"/*.wal "$ETCD_WAL_DIR" "$ETCD_DATA_DIR"
cpr::write_file "$RUN_DIR/data-done" ''
blank::finish "restored the snapshot in ${ETCD_DATA_DIR#"$ROOT"}"
