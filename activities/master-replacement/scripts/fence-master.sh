# fence-master.sh NODE HOST...: disables the control plane of a replaced master that has returned. Deletes nothing.
# Acts only if etcd on one of the HOSTs has quorum, shares this machine's CA, and has no member at any of its addresses.
# uses: etcd-gateway container machine-identity

cpr::expect_node "$1"
cpr::lock
kept=$ROOT/var/lib/cpr-runbooks/$CPR_RUN/manifests

# Prints the peer URLs of the cluster's members.
# Arguments: HOST...
list_peer_urls() {
    local host
    for host; do
        if etcd::request "$host" 3 v3/cluster/member/list '{"linearizable":true}' |
            jq -ner 'input.members[].peerURLs[]'; then
            return 0
        fi
    done
    return 1
}

if [ ! -e "$kept" ] && [ ! -e "$ETCD_MANIFEST" ] && [ ! -e "$API_MANIFEST" ]; then
    cpr::report output 'the old machine has no control plane'
    cpr::finish ok
fi
if [ -e "$ETCD_MANIFEST" ] || [ -e "$API_MANIFEST" ]; then
    etcd::require_known_layout
    urls=$(list_peer_urls "${@:2}") || cpr::abort unknown "could not list the cluster's members: $(cpr::last_error)"
    addresses=$(machine::addresses)
    if grep -qwFe "$addresses" -e "${ETCD_FLAGS["initial-advertise-peer-urls"]:-$NODE}" <<<"$urls"; then
        cpr::refuse 'this machine is a member of the cluster'
    fi
    systemctl disable --now kubelet
    mkdir -p "$kept"
    # All of them, because another static pod may claim the cluster's virtual IP address.
    mv "$MANIFEST_DIR"/* "$kept/"
    sync "$MANIFEST_DIR" "$kept"
fi
pods=$(container::list 8 pods '.[] | select(.annotations["kubernetes.io/config.source"] == "file") | .id') ||
    container::abort_unresponsive
for pod in $pods; do
    container::crictl 30 stopp "$pod" >/dev/null || container::abort_unresponsive
done
cpr::log 'disabled this replaced master'
cpr::report output "the old machine returned; its kubelet is disabled, and its manifests are in ${kept#"$ROOT"}"
cpr::finish ok
