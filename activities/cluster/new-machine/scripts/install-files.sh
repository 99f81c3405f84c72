# install-files.sh MACHINE run SHA256 | rollback: unpacks the tar archive that follows the script into the root
# directory, and leaves the kubelet stopped. Keeps the files that it overwrites for a rollback.
# uses: blank-machine

blank::begin "$@"
shift 5
list=$RUN_DIR/installed-files
originals=$RUN_DIR/original-files.tar
archive=$WORK_DIR/files.tar

if [ "$1" = rollback ]; then
    blank::begin_rollback
    # Its member may be needed for quorum.
    [ ! -e "$RUN_DIR/join-attempt" ] || cpr::refuse 'the failed join has not been rolled back'
    [ -e "$list" ] || blank::finish 'no files were installed'
    systemctl stop kubelet
    (cd "$ROOT/" && xargs -rd '\n' rm -f -- <"$list")
    tar -xpf "$originals" -C "$ROOT/"
    # A renewal in this run has copied some of the keys.
    rm -rf "$list" "$originals" "$RUN_DIR/files-done" "$ROOT/var/lib/certificate-recovery/$CPR_RUN"
    blank::finish "removed the cluster's files and keys"
fi

cat <&7 >"$archive"
blank::claim
[ ! -e "$RUN_DIR/files-done" ] || blank::finish 'the files are already installed'
[ "$(file::sha256 "$archive")" = "$2" ] || cpr::abort unknown 'the files did not arrive intact'
systemctl stop kubelet
if [ ! -e "$list" ]; then
    tar -tf "$archive" --quoting-style=literal | grep -v '/$' >"$WORK_DIR/list"
    tar -cf "$originals" -C "$ROOT/" --ignore-failed-read --verbatim-files-from -T "$WORK_DIR/list" 2>/dev/null
    sync "$originals"
    cpr::write_file "$list" "$(<"$WORK_DIR/list")"$'\n'
fi
(umask 022 && tar -xpf "$archive" -C "$ROOT/" --numeric-owner --touch --no-overwrite-dir --keep-directory-symlink)
(cd "$ROOT/" && xargs -rd '\n' sync -- <"$list")
cpr::write_file "$RUN_DIR/files-done" ''
blank::finish "installed $(wc -l <"$list") files"
