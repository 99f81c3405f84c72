# The files that a restore needs beside the snapshot.

# The same directories as OpenShift's cluster-backup.sh. The certificates are in etcd, and cluster-restore.sh would
# overwrite current ones with those in the archive.
openshift_resources() {
    local name
    for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
        grep -oE "static-pod-resources/$name-pod-[0-9]+" "$manifests/$name-pod.yaml" | sort -u | grep . || return
    done
}
# /etc/kubernetes, the kubelet's configuration, and whatever the manifests reference elsewhere.
kubeadm_resources() {
    local file name path
    for file in "$manifests"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml; do
        read_manifest "$file"
        for name in "${!flag[@]}"; do
            [[ ${flag[$name]} == /* && $name != *log-path && $name != log-file ]] || continue
            on_host path "${flag[$name]}"
            [ -f "$path" ] || continue
            # Nothing references the CA keys or the health check's certificate, but they are in kubeadm's certificatesDir.
            case $path in */apiserver-kubelet-client.crt) echo "${path%/*}" ;; *) echo "$path" ;; esac
        done
    done
    ls -d "$root"/etc/kubernetes/* "$root${kubelet_flag[config]:-/var/lib/kubelet/config.yaml}" "$root"/var/lib/kubelet/{kubeadm-flags.env,instance-config.yaml} 2>/dev/null || :
}
# In sorted input, drops the paths that an earlier directory contains. kubeadm's upgrades keep copies of etcd in tmp.
without_nested() { awk '$0 == "etc/kubernetes/tmp" { next } { for (kept in all) if (index($0, kept "/") == 1) next; all[$0]; print }'; }

archive_resources() { # FILE
    local base=$root/etc/kubernetes follow=()
    if [ "$platform" = kubeadm ]; then
        base=$root/ follow=(--dereference --hard-dereference)
        kubeadm_resources | cut -c$((${#root} + 2))- | sort -u | without_nested >"$work/resources"
    else openshift_resources >"$work/resources" || end_with unknown 'a static pod manifest is missing, or names no resource directory'; fi
    tar -cf - "${follow[@]}" -C "$base" --verbatim-files-from -T "$work/resources" | gzip >"$1" ||
        end_with unknown "the control plane's files could not be archived: $(last_error)"
}
