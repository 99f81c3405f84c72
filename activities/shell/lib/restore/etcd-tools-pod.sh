# Finds etcd's tools for a restore, when the etcd pod may be down.
# uses: etcd-quorum etcd-tools

# The manifest of the temporary pod.
TOOLS_MANIFEST=$MANIFEST_DIR/cpr-etcd-tools.yaml

# Starts the static pod on standard input. Sets ETCD_CONTAINER.
etcd_tools::start_pod() {
    local tries
    cat >"$MANIFEST_DIR/.cpr-etcd-tools"
    file::replace "$MANIFEST_DIR/.cpr-etcd-tools" "$TOOLS_MANIFEST"
    platform::ensure_tools_pod_starts
    for ((tries = 0; tries < 480; tries++)); do
        ETCD_CONTAINER=$(etcd::list_containers "tools-$NODE" | etcd::choose_container) || :
        if [ -n "$ETCD_CONTAINER" ]; then
            return 0
        fi
        sleep 0.25
    done
    cpr::fail 'the kubelet did not start a container from the etcd image'
}

# Removes the temporary pod, if there is one.
etcd_tools::stop_pod() {
    [ -e "$TOOLS_MANIFEST" ] || return 0
    rm -f "$TOOLS_MANIFEST"
    # Unlike etcd, this pod does no harm if the kubelet starts it once more, so there is no need to watch for that.
    etcd::stop_pod "tools-$NODE" 1
}
