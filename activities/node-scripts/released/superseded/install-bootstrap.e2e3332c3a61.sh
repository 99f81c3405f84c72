# install-bootstrap.sh NODE EXPECTED: the kubeconfig on CPR_INPUT becomes /etc/kubernetes/kubeconfig.
# EXPECTED is the hash of the file it may replace, or `missing`; a file that this run has put there may be replaced as well, and either of
# them with newer authorities.
# It is asked with before it is put in place, so a credential that does not work never gets there.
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
may_replace "$expected" || precondition "${bootstrap#"$root"} is no longer what was approved to be replaced (its hash is $present)"
printf '%s' "$content" >"$work/kubeconfig"
ask_with "$work/kubeconfig"
case $accepted in
yes) ;;
unknown) end_with unknown "the API could not be asked with the new credential: $accepted_detail" ;;
*) fail "the API does not accept the new credential: $accepted_detail" ;;
esac
# An abort puts back the newest of what was found, but no copy of a token that expires.
if [ "$present" != "$(hash_of "$kept_bootstrap")" ] && is_as_found && ! is_temporary "$bootstrap"; then
    unfinished=$kept_bootstrap.renewed.new
    cp -p "$bootstrap" "$unfinished"
    sync "$unfinished"
    put_in_place "$unfinished" "$kept_bootstrap.renewed"
fi
note_installed "$work/kubeconfig"
write_file "$bootstrap" "$content"
note "replaced ${bootstrap#"$root"} (was $present, is $wanted)"
say changed yes
end ok
