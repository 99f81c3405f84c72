# Stops etcd on this master, and moves its manifest and data into the run's quarantine.
member=$data/member
# OpenShift's cluster-restore.sh refuses or deletes anything else in /var/lib/etcd, so the quarantine is a sibling
# directory. It goes inside only on a separate file system, because data is renamed and never copied.
aside=$data-quarantine-$CPR_RUN
if [ ! -d "$aside" ] && { [ -d "$data/quarantine-$CPR_RUN" ] || data_is_own_mount; }; then aside=$data/quarantine-$CPR_RUN; fi
kept=$aside/${manifest##*/}

# Every script that moves etcd's data or installs its manifest takes the lock this way.
lock_etcd_data() {
    lock
    require_known_layout
    ! has_separate_wal || precondition "etcd keeps its WAL in ${wal_directory#"$root"}, which cpr neither quarantines nor restores"
}

# Copies the manifest to quarantine before removing it, so at least one copy always exists.
take_manifest_out() {
    # An earlier run or an administrator has stopped etcd.
    if [ "$platform" = kubeadm ] && [ ! -e "$manifest" ] && [ ! -e "$kept" ] && [ -e "$last_manifest" ]; then write_file "$kept" "$(<"$last_manifest")"$'\n'; fi
    # A killed attempt may have removed it already. Any later failure must still restore it.
    [ -e "$manifest" ] || { [ -e "$kept" ] && { manifest_out=yes; return 0; }; precondition "${manifest#"$root"} does not exist, so it cannot be quarantined"; }
    if [ -e "$kept" ] && ! cmp -s "$kept" "$manifest"; then
        # The operator has since written a new manifest, which is the one to restore.
        mv -nT "$kept" "$kept.$(date +%Y%m%dT%H%M%SZ).$CPR_NONCE"
    fi
    if [ ! -e "$kept" ]; then
        rm -f "$aside"/.manifest.*
        cp -p "$manifest" "$aside/.manifest.$CPR_NONCE"
        sync "$aside/.manifest.$CPR_NONCE"
        mv -nT "$aside/.manifest.$CPR_NONCE" "$kept"
        sync "$aside"
    fi
    cmp -s "$kept" "$manifest" || fail "the copy of ${manifest#"$root"} does not match the original"
    if [ "$platform" = kubeadm ]; then mkdir -p "${last_manifest%/*}"; write_file "$last_manifest" "$(<"$kept")"$'\n'; fi
    manifest_out=yes
    rm -f "$manifest"
    sync "$manifests"
    note "moved ${manifest#"$root"} to ${kept#"$root"}"
}
# Keeps a manifest that was written in the meantime. The kubelet ignores dotfiles. Returns 1 on error instead of
# exiting, because the failure handler also calls it.
link_manifest() {
    local new=$manifests/.${manifest##*/}.cpr-$CPR_RUN
    rm -f "$new" || return 1
    [ ! -e "$manifest" ] || return 0
    cp -p "$kept" "$new" || return 1
    if command -v restorecon >/dev/null; then restorecon "$new" || :; fi
    sync "$new" || return 1
    ln -T "$new" "$manifest" 2>/dev/null || [ -e "$manifest" ] || return 1
    rm -f "$new" || :
    sync "$manifests" || :
    [ "$platform" != kubeadm ] || rm -f "$last_manifest" || :
    note "restored ${manifest#"$root"}"
}
# Without data, the manifest that `kubeadm init` wrote starts a second cluster, with the same cluster ID. On kubeadm, only
# join-etcd.sh may therefore start etcd without data.
must_stay_stopped() { [ "$platform" = kubeadm ] && [ ! -e "$manifest" ] && ! has_wal; }
place_manifest() { must_stay_stopped || link_manifest; }
put_manifest_back() {
    [ -e "$kept" ] || return 0
    place_manifest || fail "${manifest#"$root"} could not be restored"
    manifest_out=no
}
# Any failure restores the manifest, so that etcd does not stay stopped until a person notices.
manifest_out=no
before_failing() {
    [ "$manifest_out" = yes ] || return 0
    manifest_out=no
    if must_stay_stopped; then afterword='; etcd stays stopped, because it has no data'
    elif place_manifest; then afterword='; the etcd manifest is back in place'
    else afterword="; THE ETCD MANIFEST IS NOT IN PLACE and could not be restored: it is saved at ${kept#"$root"}"; fi
}
# If ss fails, etcd counts as listening.
is_listening() { [ -n "$(ss -Hltn "sport = :$peer_port" || echo unknown)" ]; }

# containerd can keep the task of a container that it reports as exited, and then never removes the pod.
remove_pod() { # ID: of a stopped pod. The caller checks that it is gone.
    local error
    error=$(cri 30 rmp "$1" 2>&1) && return 0
    if [[ $error =~ "cannot delete running task "([0-9a-f]{64}) ]]; then
        timeout 20 ctr --namespace k8s.io tasks delete --force "${BASH_REMATCH[1]}" || :
    fi
    echo "$error" >&2
}
# Call this once the manifest is gone. A kubelet that started without the API does not stop static pods, so the pod is
# removed here. It must stay gone for five seconds, because a kubelet that has not noticed yet recreates it.
end_pod() { # NAME, without `etcd-` [CHECKS: how often it must be absent, half a second apart]
    local pods pod quiet=0 until=$((SECONDS + 150))
    while [ "$SECONDS" -lt "$until" ]; do
        if pods=$(cri_list 8 pods '.[] | select(.metadata.namespace == $namespace and .metadata.name == $pod) | .id' --arg namespace "$etcd_namespace" --arg pod "etcd-$1") &&
            [ -z "$pods" ]; then quiet=$((quiet + 1)); else quiet=0; fi
        [ "$quiet" -lt "${2:-10}" ] || return 0
        for pod in $pods; do if cri 45 stopp "$pod"; then remove_pod "$pod"; fi; done >/dev/null
        sleep 0.5
    done 2>"$work/stopping"
    fail "the pod etcd-$1 did not stop: $(last_error "$work/stopping")"
}
has_client_certificate() {
    if [ "$platform" = kubeadm ] && grep -qs client-certificate-data "$kubeconfig"; then
        awk '$1 == "client-certificate-data:" { print $2 }' "$kubeconfig" | base64 -d
    else cat "$current"; fi 2>/dev/null | openssl x509 -noout -checkend 0 >/dev/null 2>&1
}
# A kubeadm kubelet can wait minutes for its own API server, and then start etcd from the old manifest, without data. A
# new kubelet has never seen that manifest. One without a valid certificate would not come back.
replace_kubelet() {
    [ "$platform" = kubeadm ] && grep -qx ActiveState=active <<<"$unit" && has_client_certificate && timeout 30 systemctl restart kubelet
}
stop_etcd() {
    mkdir -p "$aside"
    [ ! -e "$manifest" ] || take_manifest_out
    if replace_kubelet; then end_pod "$node" 2; else end_pod "$node"; fi
    [ ! -e "$manifest" ] || end_with unknown "${manifest#"$root"} was recreated in the meantime: no data was moved"
    ! is_listening || precondition "an etcd process outside the pod is listening on port $peer_port: stop it"
}
# For an API server that has had no etcd, so no load balancer uses it. Its graceful shutdown waits a minute for watches.
stop_api_server() {
    local id
    cri_list 8 containers '.[] | select(.labels["io.kubernetes.pod.name"] == $pod and .state == "CONTAINER_RUNNING") | .id' \
        --arg pod "kube-apiserver-$node" >"$work/running" || runtime_failed
    while read -r id; do cri 30 stop --timeout 0 "$id" >/dev/null || runtime_failed; done <"$work/running"
}
# A kubelet that waits for the API before it starts a static pod no longer does so after a restart.
kubelet_restarted=no
restart_kubelet_unless_started() { # SECONDS [NAME, without `etcd-`]
    local tries
    for ((tries = 2 * $1; ; tries--)); do
        [ -z "$(etcd_containers "${2:-$node}" || :)" ] || return 0
        [ "$tries" -gt 0 ] || break
        sleep 0.5
    done
    systemctl reset-failed kubelet || :
    # The new kubelet would wait half a minute for its own API server, if that listens but has no etcd.
    [ "$platform" != kubeadm ] || stop_api_server
    systemctl restart --no-block kubelet
    kubelet_restarted=yes
    note 'restarted the kubelet, which did not start the etcd pod'
}
must_move_whole() {
    ! mountpoint -q "$member" || precondition "${member#"$root"} is a separate file system and cannot be moved"
    [ ! -L "$member" ] || precondition "${member#"$root"} is a symlink: its target will not be moved"
}
