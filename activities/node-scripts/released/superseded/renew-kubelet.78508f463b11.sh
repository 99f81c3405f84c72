# renew-kubelet.sh NODE: issues a client certificate for this master's kubelet from the local CA, and restarts the kubelet
# once. Running containers are not affected.
# uses: container credentials kubelet-issue renewal
node=$1
expect_node "$node"
lock
[ -d "$run_dir/backup" ] || precondition "this run has no backup in ${run_dir#"$root"}"
if [ -e "$run_dir/kubelet-restarted" ]; then say changed no; end ok; fi
refuse_empty_etcd
issue_kubelet_certificate :
systemctl reset-failed kubelet 2>/dev/null || :
timeout 40 systemctl restart kubelet || fail "could not restart the kubelet: $(last_error)"
write_file "$run_dir/kubelet-restarted" ''
note 'restarted the kubelet'
say changed yes
end ok
