# Stands before the scripts of a restore of the quorum, after etcd-member.sh and etcd-manifest.sh.
resources=$root/etc/kubernetes/static-pod-resources
prepared=$aside/restored
# What a later run and the guard must know outlives quarantine and snapshot, which people delete. `<run>.revision`: where that run's
# cluster begins. `<run>.started`: it has started etcd here, so nothing of it may be undone.
restores=$root/var/lib/etcd-recovery/restores
remember() { # revision|started TEXT
    mkdir -p -m 700 "${restores%/*}" "$restores"
    write_file "$restores/$CPR_RUN.$1" "$2"$'\n'
}
has_started() { [ -e "$restores/$CPR_RUN.started" ]; }

# By time, not by number: after a restore the operator counts on from the snapshot's revision.
installed_manifest() { { ls -t "$resources"/etcd-pod-*/etcd-pod.yaml 2>/dev/null || :; } | awk 'NR == 1'; }
any_manifest() {
    if [ -e "$manifest" ]; then echo "$manifest"; elif [ -e "$kept" ]; then echo "$kept"; else installed_manifest; fi
}
ask_etcd() { # HOST PATH BODY [SECONDS]: at its JSON gateway
    local certificates=$resources/etcd-certs port trusted
    local pair=$certificates/secrets/etcd-all-certs/etcd-peer-$node
    for trusted in "$certificates"/configmaps/{etcd-all-bundles/server-,etcd-serving-ca/}ca-bundle.crt; do [ ! -e "$trusted" ] || break; done
    port=$(sed -nE 's/.*--listen-client-http-urls=[^ ]*:([0-9]+).*/\1/p' "$(any_manifest)" 2>/dev/null || :)
    curl -q -gsS --fail --noproxy '*' -m "${4:-4}" --cacert "$trusted" --cert "$pair.crt" --key "$pair.key" -d "$3" "https://$1:${port:-2379}/v3/$2"
}
# A learner remembers its last leader for ever.
has_leader() { [ "$(ask_etcd localhost maintenance/status '{}' | jq '(.leader // "0") != "0" and (.isLearner | not)')" = true ]; }
is_listening() { [ -n "$(ss -Hltn 'sport = :2380')" ]; }

# After its manifest is gone. A kubelet that was started without the API stops no static pod, and one that sees containers that have
# failed waits up to five minutes before it starts others: so the pod is removed here.
end_pod() { # NAME, without `etcd-`
    local pods pod quiet=0 tries
    for ((tries = 0; tries < 60; tries++)); do
        pods=$(timeout 8 crictl pods -o json | jq -r --arg pod "etcd-$1" '.items[]
            | select(.metadata.namespace == "openshift-etcd" and .metadata.name == $pod) | .id') ||
            end_with unknown 'the container runtime does not answer'
        if [ -z "$pods" ]; then quiet=$((quiet + 1)); else quiet=0; fi
        [ "$quiet" -lt 3 ] || return 0
        for pod in $pods; do { timeout 45 crictl stopp "$pod" && timeout 30 crictl rmp "$pod"; } >/dev/null || :; done
        sleep 0.5
    done
    end_with unknown "the pod etcd-$1 did not end"
}
stop_etcd() {
    mkdir -p -m 700 "$aside"
    [ ! -e "$manifest" ] || take_manifest_out
    end_pod "$node"
    [ ! -e "$manifest" ] || end_with unknown "${manifest#"$root"} was put there meanwhile"
    ! is_listening || precondition 'an etcd that is not of the pod listens on port 2380: stop it'
}
# Never over anything. revision.json names the cluster of the data, so it goes with it.
set_data_aside() {
    local name
    for name in member revision.json; do
        [ -e "$data/$name" ] || continue
        mv -T --backup=numbered "$data/$name" "$aside/$name"
        note "moved ${data#"$root"}/$name to ${aside#"$root"}"
    done
    sync -f "$data"
}

# etcd's programs are in its image alone. Where its pod does not run, one with only the container etcdctl does for a moment.
tools_manifest=$manifests/cpr-etcd-tools.yaml
find_tools() { # sets shell
    local tries
    shell=$(etcd_containers "$node" | grep '^etcdctl' | etcd_shell) || :
    [ -z "$shell" ] || return 0
    jq '.metadata = {name: "etcd-tools", namespace: .metadata.namespace} | del(.spec.initContainers)
        | .spec.containers |= map(select(.name == "etcdctl"))' "$(any_manifest)" >"$manifests/.cpr-etcd-tools"
    put_in_place "$manifests/.cpr-etcd-tools" "$tools_manifest"
    for ((tries = 0; tries < 120; tries++)); do
        shell=$(etcd_containers "tools-$node" | etcd_shell) || :
        [ -z "$shell" ] || return 0
        sleep 1
    done
    fail 'the kubelet starts no container of the image of etcd'
}
end_tools() {
    [ -e "$tools_manifest" ] || return 0
    rm -f "$tools_manifest"
    end_pod "tools-$node"
}
