# discover-master.sh ADMIN_KUBECONFIG: returns who this machine is, what it knows of the other masters, and that file.
# Read-only, and works without jq and crictl. The result has a credential, so no activity may return it.
# uses: etcd-files etcd-quorum machine-identity

# How long ten programs take to start shows whether the machine is overloaded.
began=$(clock::milliseconds)
for _ in {1..10}; do
    /bin/true
done
cpr::report startsMs "$(($(clock::milliseconds) - began))"

node::read_kubelet_settings
# Under a changed hostname, a repair would wait for a Node that does not exist.
member_name=${ETCD_FLAGS[name]:-}
if NODE=$member_name node::is_renamed; then
    cpr::report name "$member_name"
else
    cpr::report name "$ACTUAL_NODE_NAME"
fi
cpr::report subject "$(platform::print_kubelet_certificate | openssl x509 -noout -subject || :)"
if [ -e "$API_MANIFEST" ] || [ -e "$ETCD_MANIFEST" ] || { [ -e "$MEMBER_DIR" ] && [ -e "$ROOT$1" ]; }; then
    cpr::report role master
elif [ -e "$KUBELET_KUBECONFIG" ] || [ -e "$BOOTSTRAP_KUBECONFIG" ]; then
    cpr::report role worker
fi
cpr::report addresses "$(machine::addresses || :)"
cpr::report apiPort "${LOCAL_API_URL##*:}"
machine::read_id
cpr::report machine "$MACHINE_ID"

cpr::report admin "$(cat "$ROOT$1" || :)"
# Without the kubelet's credential.
cpr::report kubelet "$(grep -hE '^ *(server|certificate-authority-data):' "$KUBELET_KUBECONFIG" || :)"

cpr::report externalEtcd "$EXTERNAL_ETCD"
cpr::report database "$(etcd_files::database_facts "$MEMBER_DIR/snap/db" || :)"
cpr::report configuredPeers "$(platform::list_etcd_peers '' | cut -d' ' -f2 || :)"
# A member that lost its data has forgotten its peers, but they keep connecting to it.
cpr::report connectedPeers "$(ss -Htn state connected "sport = :$ETCD_PEER_PORT" |
    awk '{ sub(":[0-9]+$", "", $NF); print $NF }' | sort -u || :)"
cpr::finish ok
