# Reports what limits the runbooks on this master: see domain/platform/installation.ts. Starts no process.
say_installation() {
    local component value images='' errors='' file words
    say installed "$installed"
    [ "$platform" = kubeadm ] || return 0
    [ -z "$external_etcd" ] || say externalEtcd "$external_etcd"
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        read_manifest "$manifests/$component.yaml"
        [ -z "${pod_setting[image]:-}" ] || images+=${pod_setting[image]}$'\n'
    done
    say images "$images"
    # Scripts take their paths and ports from this manifest and etcd's.
    read_manifest "$api_manifest"
    [ -z "${pod_setting[error]:-}" ] || errors="${api_manifest#"$root"} ${pod_setting[error]}"$'\n'
    say manifestErrors "$errors$layout_error"
    # Every upgrade creates this directory before it changes anything.
    [ -d "$root/etc/kubernetes/tmp" ] || return 0
    for file in "$root"/proc/[0-9]*/comm; do
        { read -r value <"$file" && [ "$value" = kubeadm ] && mapfile -d '' words <"${file%comm}cmdline"; } 2>/dev/null || continue
        if [[ " ${words[*]} " =~ \ upgrade\ (.*\ )?(apply|node)\  ]]; then say upgrading yes; return; fi
    done
}
