# conclude-run.sh NODE HOW: records on the node that this run has finished and how (`healed`, `left owing`, `put back`,
# `cleaned up`), so that its files are not mistaken for leftovers of a killed run. Keeps the backup. Removes partial
# files from killed scripts, and any temporary token that an earlier run left in place and this run backed up.
# uses: credentials bootstrap-origin
node=$1 how=$2
expect_node "$node"
lock
case $how in healed | 'left owing' | 'put back' | 'cleaned up') ;; *) fail "'$how' is not a valid run outcome" ;; esac
# A run must not be marked as finished while its temporary credential is still installed.
if [ -e "$bootstrap" ] && is_temporary "$bootstrap" && is_ours "$bootstrap"; then
    precondition "this run's temporary credential is still in ${bootstrap#"$root"}: it must be replaced first"
fi
if [ -e "$bootstrap" ] && holds_admin "$bootstrap" && is_ours "$bootstrap"; then
    precondition "${bootstrap#"$root"} still contains a cluster-admin credential: it must be replaced first"
fi
changed=no
sweep() { # FILE OR DIRECTORY
    if [ -e "$1" ] || [ -L "$1" ]; then rm -rf "$1"; note "removed partially written ${1#"$root"}"; changed=yes; fi
}
for file in "$recovery/.$CPR_RUN".unfinished.* "$bootstrap.cpr-$CPR_RUN" "$kubeconfig.cpr-$CPR_RUN" "$pki"/*.cpr-"$CPR_RUN" "$pki/.kubelet-client.cpr-$CPR_RUN" "$run_dir"/restart-*.new "$run_dir/own" \
    "$data/.cpr-snapshot-$CPR_RUN".* "$root/var/lib/etcd-recovery/$CPR_RUN"/.snapshot.*; do sweep "$file"; done
if [ -e "$run_dir/bootstrap-kubeconfig" ] && is_temporary "$run_dir/bootstrap-kubeconfig"; then
    # Update the manifest first, so that the backup always matches it.
    grep -v ' [ *]\./bootstrap-kubeconfig$' "$run_dir/manifest.sha256" >"$run_dir/manifest.new" || :
    mv -fT "$run_dir/manifest.new" "$run_dir/manifest.sha256"
    rm -f "$run_dir/bootstrap-kubeconfig"
    note "removed a temporary token from the backup ${run_dir#"$root"}"
    changed=yes
fi
if [ -d "$run_dir" ] && [ "$(cat "$run_dir/concluded" 2>/dev/null || :)" = '' ]; then
    printf '%s\n' "$how" >"$run_dir/concluded.new"
    sync "$run_dir/concluded.new"
    mv -fT "$run_dir/concluded.new" "$run_dir/concluded"
    note "concluded: $how"
    changed=yes
fi
[ ! -d "$recovery" ] || sync -f "$recovery"
say directory "$([ -d "$run_dir" ] && echo "${run_dir#"$root"}" || echo none)"
say changed "$changed"
end ok
