# wake-control-plane.sh NODE: clears the kubelet's back-off for the API server, the controller manager, the scheduler
# and the etcd operator, which crash-loop while etcd is down. Running containers are not touched.
# uses: container
node=$1
expect_node "$node"
components='kube-(apiserver|controller-manager|scheduler)|etcd-operator'
namespaces="openshift-($components)"
[ "$platform" != kubeadm ] || namespaces=kube-system
clear_back_off "$namespaces/($components)" >/dev/null || runtime_failed
end ok
