# install-bootstrap.sh NODE EXPECTED: installs the kubeconfig in CPR_INPUT as /etc/kubernetes/kubeconfig.
# EXPECTED is the hash of the file that may be replaced, or `missing`. A file installed by this run may also be
# replaced, as may either file with an updated CA bundle.
# The credential is tested against the API first, so an invalid one is never installed.
# uses: bootstrap-origin

NODE=$1
expected=$2
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
cpr::require_backup
content=$(base64 -d <<<"$CPR_INPUT")
[ -n "$content" ] || cpr::fail 'no kubeconfig was sent'
wanted=$(printf '%s' "$content" | sha256sum | cut -d' ' -f1)
present=$(file::sha256 "$BOOTSTRAP_KUBECONFIG")
cpr::report sha256 "$wanted"
if [ "$present" = "$wanted" ]; then
    cpr::report changed no
    cpr::finish ok
fi
bootstrap::may_replace "$expected" ||
    cpr::refuse "${BOOTSTRAP_KUBECONFIG#"$ROOT"} changed since its replacement was approved (its hash is $present)"
printf '%s' "$content" >"$WORK_DIR/kubeconfig"
credentials::test "$WORK_DIR/kubeconfig"
case $ACCEPTED in
yes) ;;
unknown) cpr::abort unknown "could not query the API with the new credential: $ACCEPTED_DETAIL" ;;
*) cpr::fail "the API does not accept the new credential: $ACCEPTED_DETAIL" ;;
esac
# Keep the latest version of the original file for a rollback, unless it contains a temporary token.
if [ "$present" != "$(file::sha256 "$BOOTSTRAP_BACKUP")" ] && bootstrap::matches_backup &&
    ! token::is_temporary "$BOOTSTRAP_KUBECONFIG"; then
    partial=$BOOTSTRAP_BACKUP.renewed.new
    cpr::remove_on_exit "$partial"
    cp -p "$BOOTSTRAP_KUBECONFIG" "$partial"
    sync "$partial"
    file::replace "$partial" "$BOOTSTRAP_BACKUP.renewed"
fi
bootstrap::record_installed "$WORK_DIR/kubeconfig"
cpr::write_file "$BOOTSTRAP_KUBECONFIG" "$content"
cpr::log "replaced ${BOOTSTRAP_KUBECONFIG#"$ROOT"} (was $present, now $wanted)"
cpr::report changed yes
cpr::finish ok
