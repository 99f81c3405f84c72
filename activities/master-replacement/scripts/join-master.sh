# join-master.sh MACHINE status|abort|join: runs `kubeadm join` once. The input is a JSON object of its files, by path.
# `status` waits for a running attempt and returns its outcome; `abort` also blocks any further attempt.
# uses: blank-machine

blank::begin "$@"
action=$6
attempt=$RUN_DIR/join-attempt
log=$RUN_DIR/kubeadm-join.log

if [ "$action" = abort ]; then
    cpr::write_file "$RUN_DIR/aborted" ''
fi
if [ "$action" != join ] || [ -e "$RUN_DIR/serving" ]; then
    cpr::report joined "$(cpr::yes_no test -e "$RUN_DIR/serving")"
    if [ -e "$attempt" ]; then
        cpr::report attempt "$(<"$attempt")"
    fi
    cpr::finish ok
fi

cpr::refuse_if_aborted
[ -e "$RUN_DIR/files-done" ] || cpr::refuse "this run has not copied the cluster's files"
[ ! -e "$attempt" ] || cpr::abort unknown 'an earlier attempt must be rolled back first'
# The rollback of a failed attempt deletes these.
if [ -e "$KUBELET_KUBECONFIG" ] || [ -e "$ETCD_MANIFEST" ] || [ -e "$ETCD_DATA_DIR/member" ]; then
    cpr::refuse 'the machine has joined a cluster outside this run'
fi
cd "$WORK_DIR" || cpr::fail 'the work directory is missing'
mkdir patches
base64 -d <<<"$CPR_INPUT" >files.json
for file in $(jq -r 'keys[]' files.json); do
    jq ".[\"$file\"]" files.json >"$file"
done
cpr::write_file "$attempt" "$CPR_NONCE"
systemctl enable kubelet
if ! (umask 022 && exec timeout 900 kubeadm join --config join.json) &>"$log" 3>&- 4>&-; then
    rm -f "$BOOTSTRAP_KUBECONFIG"
    cpr::fail "kubeadm join failed (see ${log#"$ROOT"}): $(grep -v 'stack trace' "$log" | cpr::last_error -)"
fi
# kubeadm does not sync what it writes.
find "$ROOT/etc/kubernetes" "$CERTIFICATES_DIR" "$KUBELET_PKI" "$ROOT"/var/lib/kubelet/*.{yaml,env} -type f -exec sync {} +
cpr::write_file "$RUN_DIR/serving" ''
blank::finish 'joined the control plane'
