# renew-kubelet.sh NODE: issues a client certificate for this master's kubelet from the local CA, and restarts the
# kubelet once. Running containers are not affected.
# uses: kubelet-issue renewal

NODE=$1
cpr::expect_node "$NODE"
cpr::lock
[ -d "$RUN_DIR/backup" ] || cpr::refuse "this run has no backup in ${RUN_DIR#"$ROOT"}"
if [ -e "$RUN_DIR/kubelet-restarted" ]; then
    cpr::report changed no
    cpr::finish ok
fi
etcd::refuse_empty_start
issuer::issue :
systemctl reset-failed kubelet 2>/dev/null || :
timeout 40 systemctl restart kubelet || cpr::fail "could not restart the kubelet: $(cpr::last_error)"
cpr::write_file "$RUN_DIR/kubelet-restarted" ''
cpr::log 'restarted the kubelet'
cpr::report changed yes
cpr::finish ok
