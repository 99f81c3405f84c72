# Follows the prelude in every node script: identifies the node, and finds its paths and ports.
platform=${CPR_PLATFORM:-openshift}

# Another platform keeps other files under the same names: /etc/kubernetes/kubelet.conf is a kubeconfig on only one.
installed=''
if [ -d "$root/etc/kubernetes/static-pod-resources" ] || [ -d "$root/etc/machine-config-daemon" ]; then installed=openshift
elif [ -e "$root/var/lib/kubelet/kubeadm-flags.env" ]; then installed=kubeadm
elif [ -d "$root/var/lib/rancher/rke2/agent" ]; then installed=RKE2
elif [ -d "$root/var/lib/rancher/k3s/agent" ]; then installed=k3s
elif [ -d "$root/var/lib/k0s" ]; then installed=k0s
elif [ -d "$root/var/snap/microk8s" ]; then installed=MicroK8s; fi
case $installed in
'' | "$platform") ;;
openshift | kubeadm) end_with platform "this node runs $installed, but the inventory says $platform" ;;
*) end_with platform "this node runs $installed, which cpr does not support" ;;
esac

# Collects --name=value and --name value from a command line or an environment file. A later value replaces an earlier.
declare -A kubelet_flag=()
note_kubelet_flags() { # WORD...
    local word pending=''
    for word; do
        word=${word//[\"\']/} word=${word#KUBELET_*ARGS=}
        case $word in
        --?*=*) pending=${word%%=*}; kubelet_flag[${pending#--}]=${word#*=} pending='' ;;
        --?*) pending=${word#--} ;;
        *) [ -z "$pending" ] || kubelet_flag[$pending]=$word; pending='' ;;
        esac
    done
}

own_name() { # sets name, kubelet_flag, and unit to the kubelet unit's systemd properties
    local line word words file pid=0
    name='' unit=''
    while IFS= read -r line; do
        case $line in
        MainPID=*) pid=${line#*=} ;;
        # The environment may contain a proxy password, so it is not passed on.
        Environment=*)
            read -ra words <<<"${line#*=}"
            note_kubelet_flags "${words[@]}"
            for word in "${words[@]}"; do case $word in KUBELET_NODE_NAME=*) name=${word#*=} ;; esac; done ;;
        *) unit+=$line$'\n' ;;
        esac
    done < <(exec systemctl show kubelet -p MainPID,Environment,LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStartTimestamp,InvocationID 2>/dev/null)
    # The unit's environment files take precedence. OpenShift has the first on some clouds, kubeadm the others.
    for file in /etc/kubernetes/node.env /var/lib/kubelet/kubeadm-flags.env /etc/{default,sysconfig}/kubelet; do
        [ -r "$root$file" ] || continue
        while IFS= read -r line || [ -n "$line" ]; do
            case $line in
            KUBELET_NODE_NAME=*) name=${line#*=} name=${name//[\"\']/} ;;
            KUBELET_*ARGS=*) read -ra words <<<"$line"; note_kubelet_flags "${words[@]}" ;;
            esac
        done <"$root$file"
    done
    if [ "$pid" != 0 ] && [ -r "$root/proc/$pid/cmdline" ]; then
        words=()
        while IFS= read -rd '' word; do words+=("$word"); done <"$root/proc/$pid/cmdline"
        note_kubelet_flags "${words[@]}"
    fi
    name=${kubelet_flag[hostname-override]:-$name}
    [ -n "$name" ] || read -r name <"$root/proc/sys/kernel/hostname"
    name=${name,,}
}
# The inventory's address may now belong to another machine. Nothing is read or changed unless the node name matches.
expect_node() {
    local name
    own_name
    [ "$name" = "$1" ] || precondition "the machine at this address is named '$name', not '$1'"
}

# Reads a static pod manifest in the form that kubeadm writes: one flag per list item. Starts no process.
declare -A flag=() mounted=()
read_manifest() { # FILE: sets flag by name, and mounted to the host path of each mount path
    local line item='' path='' at
    local -A mount_of=() host_path_of=()
    flag=() mounted=()
    [ -r "$1" ] || return 0
    while read -r line || [ -n "$line" ]; do
        line=${line//[\"\'$'\r']/} line=${line%% #*} line=${line%"${line##*[! ]}"}
        case $line in '- '*) line=${line#- } item='' path='' at='' ;; esac
        case $line in
        --?*=*) at=${line%%=*}; flag[${at#--}]=${line#*=} at='' ;;
        'name: '?*) item=${line#* } ;;
        'mountPath: '*) path=${line#* } at=container ;;
        hostPath:) at=host ;;
        'path: '*) [ "${at:-}" != host ] || path=${line#* } ;;
        esac
        [ -n "$item" ] && [ -n "$path" ] || continue
        if [ "$at" = host ]; then host_path_of[$item]=${path%/}; else mount_of[$item]=${path%/}; fi
        item='' path=''
    done <"$1"
    for item in "${!mount_of[@]}"; do
        [ -z "${host_path_of[$item]:-}" ] || [ -z "${mount_of[$item]}" ] || mounted[${mount_of[$item]}]=${host_path_of[$item]}
    done
}
on_host() { # VARIABLE PATH: where a path in the container of the last manifest read is on this node
    local mount=${2%/}
    while [[ $mount == /* && -z ${mounted[$mount]:-} ]]; do mount=${mount%/*}; done
    if [[ $mount == /* ]]; then printf -v "$1" %s "$root${mounted[$mount]}${2#"$mount"}"; else printf -v "$1" %s "$root$2"; fi
}
local_url() { # VARIABLE URLS: the loopback URL in a comma-separated list, or else the first
    local url=${2%%,*}
    if [[ ,$2 =~ ,([a-z]+://(127\.0\.0\.1|localhost|\[::1\]):[0-9]+) ]]; then url=${BASH_REMATCH[1]}; fi
    url=${url/\/0.0.0.0:/\/127.0.0.1:}
    printf -v "$1" %s "${url/\/\[::\]:/\/[::1]:}"
}
component_url() { # VARIABLE COMPONENT DEFAULT_PORT
    local host
    flag=()
    [ "$platform" != kubeadm ] || read_manifest "$manifests/$2.yaml"
    case ${flag[bind-address]:-} in
    '' | 0.0.0.0 | :: | 127.0.0.1) host=localhost ;;
    *:*) host=[${flag[bind-address]}] ;;
    *) host=${flag[bind-address]} ;;
    esac
    printf -v "$1" %s "https://$host:${flag[secure-port]:-$3}"
}

manifests=$root/etc/kubernetes/manifests
resources=$root/etc/kubernetes/static-pod-resources
admin_kubeconfigs=$resources/kube-apiserver-certs/secrets/node-kubeconfigs
local_api=''
component_url local_api kube-apiserver 6443

# data is etcd's directory on the node, and data_inside the same directory in its container.
openshift_layout() {
    pki=$root/var/lib/kubelet/pki kubeconfig=$root/var/lib/kubelet/kubeconfig bootstrap=$root/etc/kubernetes/kubeconfig
    manifest=$manifests/etcd-pod.yaml api_manifest=$manifests/kube-apiserver-pod.yaml
    etcd_namespace=openshift-etcd data=$root/var/lib/etcd data_inside=/var/lib/etcd etcd_url=https://localhost:2379 peer_port=2380
    # The readyz sidecar, and etcd itself if its metrics use plain HTTP.
    etcd_readyz=https://127.0.0.1:9980/readyz etcd_health=http://127.0.0.1:9978/health
}
# While a run has removed the manifest, this copy tells later scripts where the data is.
last_manifest=$root/var/lib/etcd-recovery/etcd.yaml
declare -A etcd_flag=()
kubeadm_layout() { # also sets etcd_flag, etcd_ca, etcd_cert, etcd_key, and external_etcd to the servers if it is external
    local name unit metrics
    own_name
    pki=$root${kubelet_flag[cert-dir]:-/var/lib/kubelet/pki} kubeconfig=$root${kubelet_flag[kubeconfig]:-/etc/kubernetes/kubelet.conf}
    bootstrap=$root${kubelet_flag[bootstrap-kubeconfig]:-/etc/kubernetes/bootstrap-kubelet.conf}
    manifest=$manifests/etcd.yaml api_manifest=$manifests/kube-apiserver.yaml etcd_namespace=kube-system
    if [ ! -e "$manifest" ] && [ ! -e "$last_manifest" ] && [[ ! ${flag[etcd-servers]:-//localhost:} =~ //(127\.0\.0\.1|localhost|\[::1\]): ]]; then
        external_etcd=${flag[etcd-servers]}
    fi
    if [ -e "$manifest" ]; then read_manifest "$manifest"; else read_manifest "$last_manifest"; fi
    for name in "${!flag[@]}"; do etcd_flag[$name]=${flag[$name]}; done
    : "${etcd_flag[trusted-ca-file]:=/etc/kubernetes/pki/etcd/ca.crt}" "${etcd_flag[listen-peer-urls]:=:2380}" \
        "${etcd_flag[peer-cert-file]:=/etc/kubernetes/pki/etcd/peer.crt}" "${etcd_flag[peer-key-file]:=/etc/kubernetes/pki/etcd/peer.key}"
    data_inside=${etcd_flag[data-dir]:-/var/lib/etcd} data_inside=${data_inside%/} peer_port=${etcd_flag[listen-peer-urls]##*:}
    on_host data "$data_inside"
    on_host etcd_ca "${etcd_flag[trusted-ca-file]}"
    on_host etcd_cert "${etcd_flag[peer-cert-file]}"
    on_host etcd_key "${etcd_flag[peer-key-file]}"
    local_url etcd_url "${etcd_flag[listen-client-urls]:-https://127.0.0.1:2379}"
    local_url metrics "${etcd_flag[listen-metrics-urls]:-http://127.0.0.1:2381}"
    # Equivalent to /readyz, which etcd has only since 3.5.11.
    etcd_readyz="$metrics/health?exclude=NOSPACE" etcd_health=$metrics/health
}
external_etcd=''
if [ "$platform" = kubeadm ]; then kubeadm_layout; else openshift_layout; fi
current=$pki/kubelet-client-current.pem

# The manifest that `kubeadm init` wrote creates a new cluster whenever etcd starts without data.
etcd_would_start_empty() {
    [ "$platform" = kubeadm ] && [ -e "$manifest" ] && [ "${etcd_flag[initial-cluster-state]:-new}" != existing ] &&
        [ ! -d "$data/member/wal" ] && [ -z "${etcd_flag[wal-dir]:-}" ]
}
refuse_empty_etcd() { # call before anything that lets the kubelet start containers
    ! etcd_would_start_empty || precondition "${data#"$root"} has no data, so the kubelet would start a new, empty etcd cluster"
}
