# install-admin.sh NODE FILE HASH DESTINATION EXPECTED: break-glass. Copies FILE, a local admin kubeconfig with this
# hash, to DESTINATION: `bootstrap` (/etc/kubernetes/kubeconfig) or `kubeconfig` (/var/lib/kubelet/kubeconfig). Its
# contents never leave the node. EXPECTED is the hash of the bootstrap kubeconfig that may be replaced, or `missing`.
# uses: bootstrap-origin

NODE=$1
file=$2
hash=$3
destination=$4
expected=$5
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
source=$ROOT$file
if ! [[ $source == "$ADMIN_KUBECONFIG_DIR"/*.kubeconfig && ${source#"$ADMIN_KUBECONFIG_DIR"/} != */* ]]; then
    cpr::fail "'$file' is not one of the master's admin kubeconfigs"
fi
case $destination in
bootstrap) target=$BOOTSTRAP_KUBECONFIG ;;
kubeconfig) target=$KUBELET_KUBECONFIG ;;
*) cpr::fail "'$destination' is not a valid destination" ;;
esac
present=$(file::sha256 "$target")
if [ "$present" = "$hash" ]; then
    cpr::report changed no
    cpr::finish ok
fi
if [ "$(file::sha256 "$source")" != "$hash" ]; then
    cpr::refuse "$file changed since approval (its hash is $(file::sha256 "$source"))"
fi
if [ "$destination" = bootstrap ] && ! bootstrap::may_replace "$expected"; then
    cpr::refuse "${target#"$ROOT"} changed since its replacement was approved (its hash is $present)"
fi
credentials::test "$source"
case $ACCEPTED in
yes) ;;
unknown) cpr::abort unknown "could not query the API with $file: $ACCEPTED_DETAIL" ;;
*) cpr::fail "the API does not accept $file: $ACCEPTED_DETAIL" ;;
esac
if [ "$destination" = bootstrap ]; then
    bootstrap::record_installed "$source"
else
    printf '%s\n' "$hash" >>"$RUN_DIR/installed-kubeconfig"
    sync "$RUN_DIR/installed-kubeconfig"
fi
partial=$target.cpr-$CPR_RUN
cpr::remove_on_exit "$partial"
rm -f "$partial"
cp "$source" "$partial"
chmod 600 "$partial"
sync "$partial"
file::replace "$partial" "$target"
cpr::log "BREAK-GLASS: ${target#"$ROOT"} now contains a cluster-admin credential (was $present)"
cpr::report changed yes
cpr::finish ok
