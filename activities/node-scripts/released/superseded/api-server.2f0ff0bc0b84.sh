# Settings of this master's API server that kubeadm lets a site change.

api_flag() { # NAME DEFAULT
    flag=()
    [ "$platform" != kubeadm ] || read_manifest "$api_manifest"
    echo "${flag[$1]:-$2}"
}
api_file() { # FLAG: prints where the file that it names is on this node, or nothing
    local file
    read_manifest "$api_manifest"
    [[ ${flag[$1]:-} == /* ]] || return 0
    on_host file "${flag[$1]}"
    echo "$file"
}
# The current audit log of each API server, Kubernetes' own first. Rotated logs have a timestamp before the extension.
audit_logs() {
    if [ "$platform" = kubeadm ]; then api_file audit-log-path; else printf '%s\n' "$root"/var/log/{kube,openshift,oauth}-apiserver/audit.log; fi
}
with_rotated() { # LOG: newest first
    local name=${1##*/}
    [ -z "$1" ] || newest_first "${1%/*}/${name%.*}"*"${name#"${name%.*}"}"
}

# OpenShift keeps the configuration in the resource directory of the pod's revision.
encryption_configs() {
    if [ "$platform" = kubeadm ]; then api_file encryption-provider-config; return; fi
    { grep -ohE -- '/etc/kubernetes/static-pod-resources/kube-apiserver-pod[-0-9]*|--encryption-provider-config=[^ "\\]+' "$api_manifest" 2>/dev/null || :; } |
        sed '/^\//s,$,/secrets/encryption-config/encryption-config,; s/^--[^=]*=//' | sort -u | sed "s,^,$root,"
}
configured_keys() { # prints the API server's keys as "provider:name"
    local file
    encryption_configs | while read -r file; do
        # Matches JSON and YAML alike.
        grep -ohE "\\b(aescbc|aesgcm|secretbox|kms)\"?:|\\bname\"?: *[\"']?[^\"',} ]+" "$file" 2>/dev/null || :
    done | tr -d "\"' " | awk -F: '$1 == "name" { print provider ":" $2; next } { provider = $1 }' | sort -u
}
