# install-admin.sh NODE FILE HASH PLACE EXPECTED: break-glass. Copies FILE, a local admin kubeconfig with this hash, to
# PLACE: `bootstrap` (/etc/kubernetes/kubeconfig) or `kubeconfig` (/var/lib/kubelet/kubeconfig). Its contents never
# leave the node. EXPECTED is the hash of the bootstrap kubeconfig that may be replaced, or `missing`.
# uses: credentials bootstrap-origin
node=$1 file=$2 hash=$3 place=$4 expected=$5
expect_node "$node"
lock
refuse_late
require_backup
source=$root$file
[[ $source == "$admin_kubeconfigs"/*.kubeconfig && ${source#"$admin_kubeconfigs"/} != */* ]] || fail "'$file' is not one of the master's admin kubeconfigs"
case $place in
bootstrap) target=$bootstrap ;;
kubeconfig) target=$kubeconfig ;;
*) fail "'$place' is not a valid destination" ;;
esac
present=$(hash_of "$target")
if [ "$present" = "$hash" ]; then say changed no; end ok; fi
[ "$(hash_of "$source")" = "$hash" ] || precondition "$file changed since approval (its hash is $(hash_of "$source"))"
if [ "$place" = bootstrap ] && ! may_replace "$expected"; then
    precondition "${target#"$root"} changed since its replacement was approved (its hash is $present)"
fi
ask_with "$source"
case $accepted in
yes) ;;
unknown) end_with unknown "could not query the API with $file: $accepted_detail" ;;
*) fail "the API does not accept $file: $accepted_detail" ;;
esac
if [ "$place" = bootstrap ]; then note_installed "$source"; else
    printf '%s\n' "$hash" >>"$run_dir/installed-kubeconfig"
    sync "$run_dir/installed-kubeconfig"
fi
unfinished=$target.cpr-$CPR_RUN
remove_on_exit "$unfinished"
rm -f "$unfinished"
cp "$source" "$unfinished"
chmod 600 "$unfinished"
sync "$unfinished"
put_in_place "$unfinished" "$target"
note "BREAK-GLASS: ${target#"$root"} now contains a cluster-admin credential (was $present)"
say changed yes
end ok
