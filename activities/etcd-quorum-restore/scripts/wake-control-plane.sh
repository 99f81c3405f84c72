# wake-control-plane.sh NODE: clears the kubelet's back-off for the API server, the controller manager, the scheduler
# and the etcd operator, which crash-loop while etcd is down. Running containers are not touched.
# uses: container

NODE=$1
cpr::expect_node "$NODE"
components='kube-(apiserver|controller-manager|scheduler)|etcd-operator'
namespaces=$(platform::component_namespaces "$components")
container::clear_back_off "$namespaces/($components)" >/dev/null || container::abort_unresponsive
cpr::finish ok
