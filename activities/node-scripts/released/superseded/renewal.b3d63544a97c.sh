# Shared by the scripts of ControlPlaneCertificates. Needs `container`.

# Not under /var/lib/kubelet-recovery, where an administrator's certificate would be reported as a kubelet's.
renewals=$root/var/lib/certificate-recovery
run_dir=$renewals/$CPR_RUN
static_pods=(etcd kube-apiserver kube-controller-manager kube-scheduler)

files_of_role() { # ROLE: sets files to the files that its renewal replaces
    local file=${file_of[$1]:-}
    [ -n "$file" ] || precondition "the certificate $1 no longer exists on $node"
    files=("$file")
    [[ $file != *.crt ]] || files+=("${file%.crt}.key")
}

declare -A running=() is_young=()
list_running() { # sets running to the container ID of each component that runs, and is_young
    local list component id young
    list=$(cri_list 8 containers '.[] | select(.state == "CONTAINER_RUNNING" and .labels["io.kubernetes.pod.namespace"] == "kube-system"
        and .labels["io.kubernetes.pod.name"] == "\(.metadata.name)-\($node)") | "\(.metadata.name) \(.id) \(now - (.createdAt | tonumber) / 1e9 < 600)"' --arg node "$node") || return
    running=()
    while read -r component id young; do [ -z "$component" ] || running[$component]=$id is_young[$component]=$young; done <<<"$list"
}
# The renewal records which containers were running, so this depends on no clock.
predates_renewal() { # COMPONENT
    local id
    while read -r id; do [ -z "$id" ] || [ "$id" != "${running[$1]:-}" ] || return 0; done <"$run_dir/installed"
    return 1
}

is_healthy() { # COMPONENT or kubelet: if not, sets reason
    local url port status client=${file_of[apiserver-kubelet-client]:-}
    case $1 in
    etcd) url=$etcd_readyz ;;
    kube-apiserver) url=$local_api/readyz ;;
    kube-controller-manager) component_url url "$1" 10257; url+=/healthz ;;
    kube-scheduler) component_url url "$1" 10259; url+=/healthz ;;
    kubelet)
        port=$(sed -n 's/^healthzPort: *//p' "$root${kubelet_flag[config]:-/var/lib/kubelet/config.yaml}" 2>/dev/null || :)
        port=${kubelet_flag[healthz-port]:-${port:-10248}} url=http://127.0.0.1:$port/healthz
        if [ "$port" = 0 ]; then reason='kubelet.service is not active'; systemctl is-active --quiet kubelet; return; fi ;;
    esac
    status=$(status_at "$url")
    # With --anonymous-auth=false, /readyz requires authentication.
    if [[ $1 = kube-apiserver && $status = 40[13] && -n $client ]]; then status=$(status_at "$url" --cert "$client" --key "${client%.crt}.key"); fi
    case $status in
    200) return 0 ;;
    000) reason="$url does not respond" ;;
    *) reason="$url returns HTTP $status" ;;
    esac
    return 1
}
status_at() { curl -q -gsk --noproxy '*' -m 3 -o /dev/null -w '%{http_code}' "$@" || :; } # URL [CURL ARGUMENTS]
