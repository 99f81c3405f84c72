# withdraw-admin.sh NODE MEANS: removes cluster-admin credentials from the kubelet's kubeconfig (regenerated from the
# bootstrap kubeconfig at the next start), its client certificates, and partial files from a killed run. Nothing is
# quarantined: any copy grants cluster-admin, and the platform keeps the original. On OpenShift, the bootstrap kubeconfig
# is replaced by another step, never removed.
# MEANS: the credential that the kubelet will use, `certificate` or `bootstrap`. It is verified with the API server
# immediately beforehand.
# uses: credentials ask-api bootstrap-origin
node=$1 means=$2
expect_node "$node"
lock
refuse_late
require_backup
removed='' mark=$run_dir/withdrawing
[ -e "$mark" ] || unbegun=yes
is_admin() { [ -f "$1" ] && holds_admin "$1" && [ "$found" = 'a credential of system:masters' ]; }
# Runs once, before the first file is removed.
begun=no
begin_withdrawal() {
    [ "$begun" = no ] || return 0
    prove_means "$means"
    unbegun='' begun=yes
    : >"$mark"
    sync "$mark"
}
if is_admin "$kubeconfig"; then
    # Without a bootstrap kubeconfig, the kubelet could not start again.
    read_form "$bootstrap" || precondition "${bootstrap#"$root"} cannot be read, so the kubelet could not regenerate its kubeconfig: $unreadable"
    # An admin credential that this run installed is fine, because the plan also replaces it.
    ! is_admin "$bootstrap" || is_ours "$bootstrap" || precondition "${bootstrap#"$root"} also contains a cluster-admin credential and must be replaced first"
    begin_withdrawal
    rm -f "$kubeconfig"
    removed+=" ${kubeconfig#"$root"}"
fi
# A kubeadm node needs no bootstrap kubeconfig once it has a certificate.
if [ "$platform" = kubeadm ] && is_admin "$bootstrap"; then begin_withdrawal; rm -f "$bootstrap"; removed+=" ${bootstrap#"$root"}"; fi
for file in "$pki"/kubelet-client*.pem; do
    [ ! -L "$file" ] || continue
    if is_admin "$file"; then begin_withdrawal; rm -f "$file"; removed+=" ${file#"$root"}"; fi
done
unbegun=''
# The lock guarantees that no other script is writing these files.
for file in "$bootstrap".cpr-* "$kubeconfig".cpr-*; do
    [ -f "$file" ] || continue
    rm -f "$file"
    removed+=" ${file#"$root"}"
done
sync "$pki" "$(dirname "$bootstrap")" "$(dirname "$kubeconfig")"
[ -z "$removed" ] || note "removed cluster-admin from$removed"
say removed "${removed# }"
say changed "$([ -z "$removed" ] && echo no || echo yes)"
end ok
