# Reports what limits the runbooks on this master: see domain/platform/installation.ts. Starts no process.
say_installation() {
    local component key value images='' file words
    say installed "$installed"
    [ "$platform" = kubeadm ] || return 0
    [ -z "$external_etcd" ] || say externalEtcd "$external_etcd"
    for component in kube-apiserver kube-controller-manager kube-scheduler; do
        [ -r "$manifests/$component.yaml" ] || continue
        while read -r key value; do
            [ "$key" != - ] || { key=${value%% *} value=${value#* }; }
            value=${value//[\"\'$'\r']/}
            if [[ $key = image: && $value = *"$component"* ]]; then images+=${value%% *}$'\n'; fi
        done <"$manifests/$component.yaml"
    done
    say images "$images"
    # Every upgrade creates this directory before it changes anything.
    [ -d "$root/etc/kubernetes/tmp" ] || return 0
    for file in "$root"/proc/[0-9]*/comm; do
        { read -r value <"$file" && [ "$value" = kubeadm ] && mapfile -d '' words <"${file%comm}cmdline"; } 2>/dev/null || continue
        if [[ " ${words[*]} " =~ \ upgrade\ (.*\ )?(apply|node)\  ]]; then say upgrading yes; return; fi
    done
}
