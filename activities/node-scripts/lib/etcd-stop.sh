# Stops etcd on this master, and moves its manifest and data into the run's quarantine.
manifests=$root/etc/kubernetes/manifests
member=$data/member
# OpenShift's cluster-restore.sh refuses or deletes anything else in /var/lib/etcd, so the quarantine goes beside it. Only a separate
# file system keeps it inside, because data is renamed and never copied.
aside=$data-quarantine-$CPR_RUN
if [ ! -d "$aside" ] && { [ -d "$data/quarantine-$CPR_RUN" ] || data_is_own_mount; }; then aside=$data/quarantine-$CPR_RUN; fi
kept=$aside/etcd-pod.yaml

# Into the quarantine first, and only then out: at each moment there is one of the two.
take_manifest_out() {
    # An attempt that was killed has taken it out already: what fails from here on still has to put it back.
    [ -e "$manifest" ] || { [ -e "$kept" ] && { manifest_out=yes; return 0; }; precondition "there is no ${manifest#"$root"} to take out"; }
    if [ -e "$kept" ] && [ "$(hash_of "$kept")" != "$(hash_of "$manifest")" ]; then
        # The operator has written another one since: that is the one to put back.
        mv -nT "$kept" "$kept.$(date +%Y%m%dT%H%M%SZ).$CPR_NONCE"
    fi
    if [ ! -e "$kept" ]; then
        rm -f "$aside"/.manifest.*
        cp -p "$manifest" "$aside/.manifest.$CPR_NONCE"
        sync "$aside/.manifest.$CPR_NONCE"
        mv -nT "$aside/.manifest.$CPR_NONCE" "$kept"
        sync "$aside"
    fi
    [ "$(hash_of "$kept")" = "$(hash_of "$manifest")" ] || fail "the copy of ${manifest#"$root"} is not equal to it"
    manifest_out=yes
    rm -f "$manifest"
    sync "$manifests"
    note "took ${manifest#"$root"} out, to ${kept#"$root"}"
}
# One that somebody else has put there meanwhile stays. A file with a dot before its name is none to the kubelet. Says no where it
# cannot, and never fails by itself: it is also what is done about a failure.
place_manifest() {
    local new=$manifests/.etcd-pod.yaml.cpr-$CPR_RUN
    rm -f "$new" || return 1
    [ ! -e "$manifest" ] || return 0
    cp -p "$kept" "$new" || return 1
    if command -v restorecon >/dev/null; then restorecon "$new" || :; fi
    sync "$new" || return 1
    ln -T "$new" "$manifest" 2>/dev/null || [ -e "$manifest" ] || return 1
    rm -f "$new" || :
    sync "$manifests" || :
    note "put ${manifest#"$root"} back"
}
put_manifest_back() {
    [ -e "$kept" ] || return 0
    place_manifest || fail "${manifest#"$root"} cannot be put back"
    manifest_out=no
}
# Whatever fails while it is out, etcd must not stay stopped until a person has read of it.
manifest_out=no
before_failing() {
    [ "$manifest_out" = yes ] || return 0
    manifest_out=no
    if place_manifest; then afterword='; the manifest of etcd is back in place'
    else afterword="; THE MANIFEST OF ETCD IS OUT and cannot be put back: it lies in ${kept#"$root"}"; fi
}
# If ss fails, etcd counts as listening.
is_listening() { [ -n "$(ss -Hltn 'sport = :2380' || echo unknown)" ]; }

# Call this once the manifest is gone. A kubelet that was started without the API stops no static pod, so the pod is removed here. It
# must stay away for five seconds, because a kubelet that has not noticed yet creates it again.
end_pod() { # NAME, without `etcd-`
    local pods pod quiet=0 until=$((SECONDS + 150))
    while [ "$SECONDS" -lt "$until" ]; do
        if pods=$(cri_list 8 pods '.[] | select(.metadata.namespace == "openshift-etcd" and .metadata.name == $pod) | .id' --arg pod "etcd-$1") &&
            [ -z "$pods" ]; then quiet=$((quiet + 1)); else quiet=0; fi
        [ "$quiet" -lt 10 ] || return 0
        for pod in $pods; do if cri 45 stopp "$pod"; then cri 30 rmp "$pod" || :; fi; done >/dev/null
        sleep 0.5
    done 2>"$work/stopping"
    fail "the pod etcd-$1 did not end: $(last_error "$work/stopping")"
}
stop_etcd() {
    mkdir -p "$aside"
    [ ! -e "$manifest" ] || take_manifest_out
    end_pod "$node"
    [ ! -e "$manifest" ] || end_with unknown "${manifest#"$root"} was put there meanwhile: nothing was moved"
    ! is_listening || precondition 'an etcd that is not of the pod listens on port 2380: stop it'
}
must_move_whole() {
    ! mountpoint -q "$member" || precondition "${member#"$root"} is a file system of its own and cannot be moved"
    [ ! -L "$member" ] || precondition "${member#"$root"} is a link: what it leads to is not moved"
}
