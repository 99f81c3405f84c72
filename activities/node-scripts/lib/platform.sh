# Follows the prelude in every node script: identifies the node, and finds its paths and ports.
platform=${CPR_PLATFORM:-openshift}

# Another platform keeps other files under the same names: /etc/kubernetes/kubelet.conf is a kubeconfig on only one.
installed=''
if [ -e "$root/etc/kubernetes/static-pod-resources/etcd-certs/configmaps/external-etcd-pod/pod.yaml" ]; then installed='two-node OpenShift with fencing'
elif [ -d "$root/etc/kubernetes/static-pod-resources" ] || [ -d "$root/etc/machine-config-daemon" ]; then installed=openshift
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
        word=${word//[\"\'\\]/} word=${word#KUBELET_*=}
        case $word in
        '') ;;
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
    # The unit's environment files take precedence. OpenShift has the first on some clouds, Kubespray the last.
    for file in /etc/kubernetes/node.env /var/lib/kubelet/kubeadm-flags.env /etc/{default,sysconfig}/kubelet /etc/kubernetes/kubelet.env; do
        [ -r "$root$file" ] || continue
        while read -r line || [ -n "$line" ]; do
            case $line in
            KUBELET_NODE_NAME=*) name=${line#*=} name=${name//[\"\']/} ;;
            KUBELET_*=* | --*) read -ra words <<<"$line"; note_kubelet_flags "${words[@]}" ;;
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

# The worker parses kubeadm's manifests: see activities/connections/node/manifests.ts. It sends each as an array named
# CPR_MANIFEST_<component>_<SHA-256>, so a script never uses settings from another version of the file.
manifests=$root/etc/kubernetes/manifests
# While a run has removed the manifest, this copy tells later scripts where the data is.
last_manifest=$root/var/lib/etcd-recovery/etcd.yaml
declare -A parsed_manifest=() flag=() mounted=() pod_setting=()

identify_manifests() { # sets parsed_manifest to the array's name for each readable file, and manifest_sums
    local file files=() sum component
    parsed_manifest=() manifest_sums=''
    [ "$platform" = kubeadm ] || return 0
    for file in "$manifests"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml "$last_manifest"; do
        [ ! -f "$file" ] || files+=("$file")
    done
    [ ${#files[@]} != 0 ] || return 0
    # read_manifest reports a file without a hash as unreadable.
    manifest_sums=$(exec sha256sum -- "${files[@]}") || :
    while read -r sum file; do
        component=${file##*[/-]}
        [ -z "$file" ] || parsed_manifest[$file]=CPR_MANIFEST_${component%.yaml}_$sum
    done <<<"$manifest_sums"
}
# Ends the script. The worker parses the files and starts it again.
send_manifests() {
    local file number=0
    : >"$work/values"
    for file in "${!parsed_manifest[@]}"; do
        say "file.$number" "${file##*/} $(exec base64 -w0 "$file")"
        number=$((number + 1))
    done
    end manifests
}
require_parsed_manifests() {
    local array
    identify_manifests
    for array in "${parsed_manifest[@]}"; do
        [ -n "${!array:-}" ] || send_manifests
    done
}
require_unchanged_manifests() {
    local before=$manifest_sums
    identify_manifests
    [ "$manifest_sums" = "$before" ] || send_manifests
}
# Sets flag by name, mounted to the host path of each mount path, and pod_setting. All are empty if the file does not
# exist. If it exists but is not understood, pod_setting[error] says why. Starts no process.
read_manifest() { # FILE
    local array=${parsed_manifest[$1]:-}
    flag=() mounted=() pod_setting=()
    if [ -z "$array" ]; then
        [ ! -e "$1" ] || pod_setting[error]='cannot be read'
        return 0
    fi
    array+='[@]'
    set -- "${!array}"
    while [ $# != 0 ]; do
        case $1 in
        flag) flag[$2]=$3 ;;
        mount) mounted[$2]=$3 ;;
        pod) pod_setting[$2]=$3 ;;
        esac
        shift 3
    done
}
require_manifest() { # FILE: like read_manifest, for a script that must not continue with defaults
    read_manifest "$1"
    [ -z "${pod_setting[error]:-}" ] || precondition "${1#"$root"} ${pod_setting[error]}"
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

require_parsed_manifests
resources=$root/etc/kubernetes/static-pod-resources
admin_kubeconfigs=$resources/kube-apiserver-certs/secrets/node-kubeconfigs
local_api=''
component_url local_api kube-apiserver 6443

# data is etcd's directory on the node, and data_inside the same directory in its container.
openshift_layout() {
    pki=$root/var/lib/kubelet/pki kubeconfig=$root/var/lib/kubelet/kubeconfig bootstrap=$root/etc/kubernetes/kubeconfig
    manifest=$manifests/etcd-pod.yaml api_manifest=$manifests/kube-apiserver-pod.yaml
    etcd_namespace=openshift-etcd data=$root/var/lib/etcd data_inside=/var/lib/etcd etcd_url=https://localhost:2379 peer_port=2380
    wal_directory=$data/member/wal
    # The readyz sidecar, and etcd itself if its metrics use plain HTTP.
    etcd_readyz=https://127.0.0.1:9980/readyz etcd_health=http://127.0.0.1:9978/health
}
declare -A etcd_flag=() etcd_pod=()
# Also sets etcd_flag, etcd_pod, etcd_ca, etcd_cert, etcd_key, and external_etcd to the servers if it is external. With
# a layout_error, the paths and ports are kubeadm's defaults, which are good enough only for probes.
kubeadm_layout() {
    local name unit metrics file
    own_name
    pki=$root${kubelet_flag[cert-dir]:-/var/lib/kubelet/pki} kubeconfig=$root${kubelet_flag[kubeconfig]:-/etc/kubernetes/kubelet.conf}
    bootstrap=$root${kubelet_flag[bootstrap-kubeconfig]:-/etc/kubernetes/bootstrap-kubelet.conf}
    manifest=$manifests/etcd.yaml api_manifest=$manifests/kube-apiserver.yaml etcd_namespace=kube-system
    if [ ! -e "$manifest" ] && [ ! -e "$last_manifest" ] && [[ ! ${flag[etcd-servers]:-//localhost:} =~ //(127\.0\.0\.1|localhost|\[::1\]): ]]; then
        external_etcd=${flag[etcd-servers]}
    fi
    if [ -e "$manifest" ]; then file=$manifest; else file=$last_manifest; fi
    read_manifest "$file"
    [ -z "${pod_setting[error]:-}" ] || layout_error="${file#"$root"} ${pod_setting[error]}"
    for name in "${!pod_setting[@]}"; do etcd_pod[$name]=${pod_setting[$name]}; done
    for name in "${!flag[@]}"; do etcd_flag[$name]=${flag[$name]}; done
    : "${etcd_flag[trusted-ca-file]:=/etc/kubernetes/pki/etcd/ca.crt}" "${etcd_flag[listen-peer-urls]:=:2380}" \
        "${etcd_flag[peer-cert-file]:=/etc/kubernetes/pki/etcd/peer.crt}" "${etcd_flag[peer-key-file]:=/etc/kubernetes/pki/etcd/peer.key}"
    data_inside=${etcd_flag[data-dir]:-/var/lib/etcd} data_inside=${data_inside%/} peer_port=${etcd_flag[listen-peer-urls]##*:}
    on_host data "$data_inside"
    on_host wal_directory "${etcd_flag[wal-dir]:-$data_inside/member/wal}"
    on_host etcd_ca "${etcd_flag[trusted-ca-file]}"
    on_host etcd_cert "${etcd_flag[peer-cert-file]}"
    on_host etcd_key "${etcd_flag[peer-key-file]}"
    local_url etcd_url "${etcd_flag[listen-client-urls]:-https://127.0.0.1:2379}"
    local_url metrics "${etcd_flag[listen-metrics-urls]:-http://127.0.0.1:2381}"
    # Equivalent to /readyz, which etcd has only since 3.5.11.
    etcd_readyz="$metrics/health?exclude=NOSPACE" etcd_health=$metrics/health
}
external_etcd='' layout_error=''
if [ "$platform" = kubeadm ]; then kubeadm_layout; else openshift_layout; fi
current=$pki/kubelet-client-current.pem

require_known_layout() { [ -z "$layout_error" ] || precondition "the location of etcd's data is unknown: $layout_error"; }
has_separate_wal() { [ "$wal_directory" != "$data/member/wal" ]; }
# The test by which etcd decides whether it has data.
has_wal() {
    local file
    for file in "$wal_directory"/*.wal; do
        [ ! -f "$file" ] || return 0
    done
    return 1
}
# The manifest that `kubeadm init` wrote creates a new cluster whenever etcd starts without data.
etcd_would_start_empty() {
    [ "$platform" = kubeadm ] && [ -e "$manifest" ] && [ -z "$layout_error" ] &&
        [ "${etcd_flag[initial-cluster-state]:-new}" != existing ] && ! has_wal
}
refuse_empty_etcd() { # call before anything that lets the kubelet start containers
    [ ! -e "$manifest" ] || require_known_layout
    ! etcd_would_start_empty || precondition "${data#"$root"} has no data, so the kubelet would start a new, empty etcd cluster"
}

# The kubelet's endpoint decides, because Docker installs containerd too. Call after expect_node.
runtime_unit() { # prints the systemd unit of the container runtime; fails if it is unknown
    local endpoint=${kubelet_flag[container-runtime-endpoint]:-} file line
    local setting='^[[:space:]"]*containerRuntimeEndpoint"?:(.*)'
    for file in /var/lib/kubelet/instance-config.yaml "${kubelet_flag[config]:-/var/lib/kubelet/config.yaml}"; do
        [ -z "$endpoint" ] && [ -r "$root$file" ] || continue
        while IFS= read -r line || [ -n "$line" ]; do
            if [[ $line =~ $setting ]]; then endpoint=${BASH_REMATCH[1]//[\"\', $'\r']/}; fi
        done <"$root$file"
    done
    case $endpoint in
    */crio.sock) echo crio ;;
    */containerd.sock) echo containerd ;;
    */cri-dockerd.sock) echo cri-docker ;;
    *) return 1 ;;
    esac
}
