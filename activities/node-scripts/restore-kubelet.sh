# restore-kubelet.sh NODE: restores the bootstrap kubeconfig from this run's backup. Refuses once the kubelet has been
# restarted, because it then uses the new credential and the old file is the broken one.
# uses: credentials bootstrap-origin
node=$1
expect_node "$node"
lock
if [ ! -e "$run_dir/manifest.sha256" ]; then say changed no; say why 'this run made no backup, so it changed nothing'; end ok; fi
for mark in "$run_dir"/restart-*; do
    [ ! -e "$mark" ] || precondition 'the kubelet was already restarted by this run: the original files will not be restored'
done
(cd "$run_dir" && sha256sum --quiet -c manifest.sha256) || fail "the backup in ${run_dir#"$root"} does not match its manifest"
# Written before the rollback, so that a delayed install or restart by this run finds it and does nothing.
: >"$run_dir/aborted"
sync "$run_dir/aborted" "$run_dir"
# A generated key whose certificate will now never be installed.
rm -rf "$run_dir/own"
# Partial files from a killed install may still contain a usable credential.
rm -f "$bootstrap.cpr-$CPR_RUN" "$kubeconfig.cpr-$CPR_RUN"
was_admin() { grep -qxF "$1" "$run_dir/not-copied" 2>/dev/null; }
present=$(hash_of "$kubeconfig")
if grep -qxF "$present" "$run_dir/installed-kubeconfig" 2>/dev/null; then
    if [ -e "$run_dir/kubeconfig" ]; then
        unfinished="$kubeconfig.cpr-$CPR_RUN"
        remove_on_exit "$unfinished"
        cp -p "$run_dir/kubeconfig" "$unfinished"
        sync "$unfinished"
        put_in_place "$unfinished" "$kubeconfig"
    else rm -f "$kubeconfig"; fi
    note "restored ${kubeconfig#"$root"}"
fi
# A kubelet that crashed and restarted has already picked up the temporary admin kubeconfig. It then runs as
# cluster-admin and has stored that credential as its own client certificate.
if [ -e "$run_dir/installed-kubeconfig" ] && [ ! -e "$run_dir/purged" ]; then
    for file in "$pki"/kubelet-client*.pem; do
        if [ -L "$file" ] || [ ! -f "$file" ]; then continue; fi
        if holds_admin "$file" && [ "$found" = 'a credential of system:masters' ]; then
            rm -f "$file"
            note "removed cluster-admin from ${file#"$root"}"
        fi
    done
    if [ -L "$current" ] && [ ! -e "$current" ]; then rm -f "$current"; fi
    sync "$pki"
    systemctl reset-failed kubelet || :
    systemctl restart --no-block kubelet
    note 'restarted the kubelet, which may have run with the temporary admin credential'
    : >"$run_dir/purged"
    sync "$run_dir/purged" "$run_dir"
fi
present=$(hash_of "$bootstrap")
# Prefer the version that the machine-config operator had updated, if an install saved one.
if [ -e "$kept_bootstrap.renewed" ]; then kept_bootstrap+=.renewed; fi
before=$(hash_of "$kept_bootstrap")
# The run's last step on this node. Without this marker, its directory would look like that of a killed run.
conclude() {
    printf 'put back\n' >"$run_dir/concluded.new"
    sync "$run_dir/concluded.new"
    mv -fT "$run_dir/concluded.new" "$run_dir/concluded"
    sync "$run_dir"
}
stays() { # WHY
    conclude
    say changed no
    say why "$1"
    end ok
}
if [ "$present" = "$before" ]; then stays 'the original bootstrap kubeconfig is in place'; fi
if ! is_ours "$bootstrap"; then
    if was_admin bootstrap-kubeconfig; then stays 'the original bootstrap kubeconfig is in place'; fi
    if is_as_found; then stays 'the original bootstrap kubeconfig is in place, with an updated CA bundle'; fi
    precondition "${bootstrap#"$root"} was changed outside this run (its hash is $present)"
fi
! was_admin bootstrap-kubeconfig || precondition "${bootstrap#"$root"} previously contained a cluster-admin credential, which will not be restored"
why='the original bootstrap kubeconfig was restored'
is_installed "$bootstrap" || why+='; it lacks the API CA certificates that were added since'
if [ "$before" = missing ]; then rm -f "$bootstrap"; else
    unfinished="$bootstrap.cpr-$CPR_RUN"
    remove_on_exit "$unfinished"
    cp -p "$kept_bootstrap" "$unfinished"
    sync "$unfinished"
    put_in_place "$unfinished" "$bootstrap"
fi
note "restored ${bootstrap#"$root"} (now $before)"
conclude
say changed yes
say why "$why"
end ok
