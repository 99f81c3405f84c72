# restart-control-plane.sh NODE OTHERS: stops the control plane containers that were running before the renewal, and waits
# until the kubelet has replaced them with healthy ones. OTHERS is `well`, or why etcd and the API server must keep
# running. Returns `waiting` after about 20 seconds; the next call continues.
# uses: container kubeadm-pki renewal
node=$1 others=$2
expect_node "$node"
lock
[ -e "$run_dir/installed" ] || precondition 'this run has not renewed the certificates on this node'
refuse_empty_etcd
find_certificates
until=$((SECONDS + 20)) stopped=()
finish() { say stopped "${stopped[*]}"; say waiting "$1"; end ok; }

stop_outdated() { # COMPONENT SECONDS
    predates_renewal "$1" || return 0
    # Nothing else would start the container again.
    is_healthy kubelet || finish "the kubelet is not healthy: $reason"
    cri $(($2 + 10)) stop --timeout "$2" "${running[$1]}" >/dev/null || runtime_failed
    # The kubelet delays the replacement of a container that ran for less than ten minutes.
    [ "${is_young[$1]}" = false ] || clear_back_off "kube-system/$1" >/dev/null || runtime_failed
    stopped+=("$1")
    note "stopped $1, so that it restarts with the new certificates"
}

# A container that failed with the old certificates is in back-off for up to five minutes.
declare -A last_failure=()
await_healthy() { # COMPONENT...
    local component since=$SECONDS
    for component; do
        [ -f "$manifests/$component.yaml" ] || continue
        until is_healthy "$component"; do
            if [ -z "${last_failure[$component]+set}" ] && ((SECONDS - since >= 3)); then
                last_failure[$component]=$(clear_back_off "kube-system/$component") || runtime_failed
            fi
            [ "$SECONDS" -lt "$until" ] || finish "$component is not healthy: $reason${last_failure[$component]:+; it last logged: ${last_failure[$component]}}"
            sleep 0.3
        done
    done
}

list_running || runtime_failed
for component in "${static_pods[@]}"; do
    if predates_renewal "$component" && [ ! -f "$manifests/$component.yaml" ]; then
        precondition "$component is running, but ${manifests#"$root"}/$component.yaml does not exist"
    fi
done
if [ "$others" != well ] && { predates_renewal kube-apiserver || predates_renewal etcd; }; then finish "$others"; fi
# The API server uses only the local etcd member, so it stops first. Open watches would delay its exit for a minute.
stop_outdated kube-apiserver 2
stop_outdated etcd 15
await_healthy etcd kube-apiserver
# These two exit at startup without an API server.
list_running || runtime_failed
stop_outdated kube-controller-manager 10
stop_outdated kube-scheduler 10
await_healthy kube-controller-manager kube-scheduler
finish ''
