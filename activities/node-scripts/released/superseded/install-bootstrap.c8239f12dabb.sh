# install-bootstrap.sh NODE EXPECTED: installs the kubeconfig in CPR_INPUT as /etc/kubernetes/kubeconfig.
# EXPECTED is the hash of the file that may be replaced, or `missing`. A file installed by this run may also be
# replaced, as may either file with an updated CA bundle.
# The credential is tested against the API first, so an invalid one is never installed.
# uses: credentials bootstrap-origin
node=$1 expected=$2
expect_node "$node"
lock
refuse_late
require_backup
content=$(base64 -d <<<"$CPR_INPUT")
[ -n "$content" ] || fail 'no kubeconfig was sent'
wanted=$(printf '%s' "$content" | sha256sum | cut -d' ' -f1)
present=$(hash_of "$bootstrap")
say sha256 "$wanted"
if [ "$present" = "$wanted" ]; then say changed no; end ok; fi
may_replace "$expected" || precondition "${bootstrap#"$root"} changed since its replacement was approved (its hash is $present)"
printf '%s' "$content" >"$work/kubeconfig"
ask_with "$work/kubeconfig"
case $accepted in
yes) ;;
unknown) end_with unknown "could not query the API with the new credential: $accepted_detail" ;;
*) fail "the API does not accept the new credential: $accepted_detail" ;;
esac
# Keep the latest version of the original file for a rollback, unless it contains a temporary token.
if [ "$present" != "$(hash_of "$kept_bootstrap")" ] && is_as_found && ! is_temporary "$bootstrap"; then
    unfinished=$kept_bootstrap.renewed.new
    cp -p "$bootstrap" "$unfinished"
    sync "$unfinished"
    put_in_place "$unfinished" "$kept_bootstrap.renewed"
fi
note_installed "$work/kubeconfig"
write_file "$bootstrap" "$content"
note "replaced ${bootstrap#"$root"} (was $present, now $wanted)"
say changed yes
end ok
