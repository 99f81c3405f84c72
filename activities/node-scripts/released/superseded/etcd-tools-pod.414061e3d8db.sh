# Finds etcd's tools for a restore, when the etcd pod may be down.
tools_manifest=$manifests/cpr-etcd-tools.yaml

start_tools_pod() { # the manifest on standard input; sets shell
    local tries
    cat >"$manifests/.cpr-etcd-tools"
    put_in_place "$manifests/.cpr-etcd-tools" "$tools_manifest"
    # The kubelet first tries to create a mirror pod, at an API server that has no etcd.
    [ "$platform" != kubeadm ] || restart_kubelet_unless_started 15 "tools-$node"
    for ((tries = 0; tries < 120; tries++)); do
        shell=$(etcd_containers "tools-$node" | etcd_shell) || :
        [ -z "$shell" ] || return 0
        sleep 1
    done
    fail 'the kubelet did not start a container from the etcd image'
}
find_tools_container() { # sets shell
    local pod
    shell=$(etcd_containers "$node" | grep '^etcdctl' | etcd_shell) || :
    [ -z "$shell" ] || return 0
    pod=$(jq '.metadata = {name: "etcd-tools", namespace: .metadata.namespace} | del(.spec.initContainers)
        | .spec.containers |= map(select(.name == "etcdctl"))' "$(any_manifest)")
    start_tools_pod <<<"$pod"
}

copy_tools_from_image() {
    local image pod
    shell=$(etcd_containers "$node" | etcd_shell) || :
    if [ -n "$shell" ] && copy_tools "$shell"; then return 0; fi
    image=$(image_in "$(any_manifest)")
    [ -n "$image" ] || fail 'the etcd manifest names no image'
    # The image has no `sleep`, so etcdctl waits for a socket that does not exist.
    pod=$(jq -n --arg image "$image" --arg namespace "$etcd_namespace" '{apiVersion: "v1", kind: "Pod",
        metadata: {name: "etcd-tools", namespace: $namespace},
        spec: {hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [{name: "etcdctl", image: $image, imagePullPolicy: "IfNotPresent",
            command: ["etcdctl", "--endpoints=unix://none:0", "--dial-timeout=1h", "--command-timeout=1h", "alarm", "list"]}]}}')
    start_tools_pod <<<"$pod"
    copy_tools "$shell" || fail "could not copy etcd and etcdctl from $image: $(last_error)"
}

find_tools() { if [ "$platform" = kubeadm ]; then copy_tools_from_image; else find_tools_container; fi; }
# Many etcd 3.5 images have no etcdutl, but their etcdctl can restore. etcdctl 3.6 only prints its help, and succeeds.
find_restore_tool() { # sets restore_tool
    restore_tool=etcdutl
    [ "$platform" = kubeadm ] || return 0
    for restore_tool in etcdutl etcdctl; do
        if [[ $(in_tools 30 "$restore_tool" snapshot restore --help || :) == *--bump-revision* ]]; then return 0; fi
    done
    precondition "the image $(image_in "$(any_manifest)") has no etcdutl or etcdctl that can restore with --bump-revision. Set an etcd image of the same minor version that has one in ${manifest#"$root"}"
}
end_tools() {
    rm -rf "$tools"
    [ -e "$tools_manifest" ] || return 0
    rm -f "$tools_manifest"
    end_pod "tools-$node"
}
