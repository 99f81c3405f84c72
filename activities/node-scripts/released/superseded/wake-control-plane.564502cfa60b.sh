# wake-control-plane.sh NODE: removes the containers of API server, controller-manager and scheduler that have failed while etcd was away.
# As long as the kubelet sees them, it waits up to five minutes before it starts others. Nothing that runs is touched.
node=$1
expect_node "$node"
failed=$(timeout 8 crictl ps -a -o json | jq -r '[.containers[]
    | select(.metadata.name | test("^kube-(apiserver|controller-manager|scheduler)$"))
    | select(.labels["io.kubernetes.pod.namespace"] == "openshift-" + .metadata.name)]
    | group_by(.metadata.name)[] | select(all(.state == "CONTAINER_EXITED")) | .[].id') ||
    end_with unknown 'the container runtime does not answer'
for id in $failed; do timeout 15 crictl rm "$id" >/dev/null || :; done
end ok
