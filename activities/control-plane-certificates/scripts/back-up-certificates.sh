# back-up-certificates.sh NODE ROLE...: copies these certificates, their keys and the kubelet's credentials to backup/
# in the run's directory, under their full paths. The backup is created atomically and never overwritten.
# uses: renewal

NODE=$1
shift
cpr::expect_node "$NODE"
cpr::lock
if [ -e "$RUN_DIR/backup" ]; then
    cpr::report changed no
    cpr::finish ok
fi
pki::require_known_paths
pki::find_certificates
all=()
for role; do
    renewal::find_files "$role"
    all+=("${ROLE_FILES[@]}")
done
all+=("$KUBELET_KUBECONFIG" "$KUBELET_CERT")
partial=$RUN_DIR/backup.unfinished
cpr::remove_on_exit "$partial"
rm -rf "$partial"
mkdir -p "$partial"
for file in "${all[@]}"; do
    [ -f "$file" ] || continue
    copy=$partial${file#"$ROOT"}
    if [ ! -d "${copy%/*}" ]; then
        mkdir -p "${copy%/*}"
    fi
    cp -Lp "$file" "$copy"
done
sync -f "$partial"
mv -T "$partial" "$RUN_DIR/backup"
sync "$RUN_DIR"
cpr::log "backed up the certificates in ${RUN_DIR#"$ROOT"}/backup"
cpr::report changed yes
cpr::finish ok
