# Shared by the scripts of EtcdQuorumRestore.
prepared=$aside/restored
# State for later runs and OldMemberGuard, kept apart from the quarantine and snapshot, which users delete.
# `<run>.revision`: the initial revision of that run's cluster.
# `<run>.started`: the run has started etcd here, so it must not be rolled back.
# `<run>.pods`: each node's current and target revision of the etcd pod, according to the restored data.
restores=$root/var/lib/etcd-recovery/restores
remember() { # revision|started|pods TEXT
    mkdir -p "${restores%/*}" "$restores"
    write_file "$restores/$CPR_RUN.$1" "$2"$'\n'
}
has_started() { [ -e "$restores/$CPR_RUN.started" ]; }

any_manifest() {
    if [ -e "$manifest" ]; then echo "$manifest"; elif [ -e "$kept" ]; then echo "$kept"; else last_known_manifest; fi
}
last_known_manifest() { if [ "$platform" != kubeadm ]; then installed_manifest; elif [ -e "$last_manifest" ]; then echo "$last_manifest"; fi; }

# The operator counts a node as updated once a Ready pod has the target revision label. After a restore it reuses
# numbers, so a pod with a later label would make it restart the next member while this one is still down.
# observe-etcd.sh reverses this edit.
lower_pod_revision() { # CURRENT TARGET: of this node in the restored data; may point kept to an edited copy
    local label
    label=$(jq -r '.metadata.labels.revision' "$kept") || fail "${kept#"$root"} is not JSON"
    [[ $label =~ ^[0-9]+$ ]] && [ "$label" -gt "$1" ] && [ "$label" -gt "$2" ] || return 0
    sed -E "s/$lowered_label/\"revision\"/; s/\"revision\"(: *\"[0-9]+\")/\"revision\":\"$1\",\"cpr-installed-revision\"\\1/" "$kept" >"$work/etcd-pod.yaml"
    kept=$work/etcd-pod.yaml
    note "labeled the etcd pod of revision $label as revision $1"
}

# Never overwrites anything. revision.json identifies the data's cluster, so it moves with the data.
set_data_aside() {
    local name
    for name in member revision.json; do
        [ -e "$data/$name" ] || continue
        mv -T --backup=numbered "$data/$name" "$aside/$name"
        note "moved ${data#"$root"}/$name to ${aside#"$root"}"
    done
    sync -f "$data"
}
