# back-up-certificates.sh NODE ROLE...: copies these certificates, their keys and the kubelet's credentials to backup/ in
# the run's directory, under their full paths. The backup is created atomically and never overwritten.
# uses: container kubeadm-pki renewal
node=$1
shift
expect_node "$node"
lock
if [ -e "$run_dir/backup" ]; then say changed no; end ok; fi
require_certificate_paths
find_certificates
all=()
for role; do files_of_role "$role"; all+=("${files[@]}"); done
all+=("$kubeconfig" "$current")
unfinished=$run_dir/backup.unfinished
remove_on_exit "$unfinished"
rm -rf "$unfinished"
mkdir -p "$unfinished"
for file in "${all[@]}"; do
    [ -f "$file" ] || continue
    copy=$unfinished${file#"$root"}
    [ -d "${copy%/*}" ] || mkdir -p "${copy%/*}"
    cp -Lp "$file" "$copy"
done
sync -f "$unfinished"
mv -T "$unfinished" "$run_dir/backup"
sync "$run_dir"
note "backed up the certificates in ${run_dir#"$root"}/backup"
say changed yes
end ok
