# stage-snapshot.sh NODE check: returns the CAs that etcd trusts, and the free space for a snapshot. Read-only.
# stage-snapshot.sh NODE write SHA256 TIME: stores the snapshot that follows the script in the run's directory.
# stage-snapshot.sh NODE discard: removes that directory.
# uses: etcd-gateway etcd-member

NODE=$1
phase=$2
expected=${3:-}
time=${4:-}
cpr::expect_node "$NODE"
if [ "$phase" = discard ]; then
    # The directory of a recovery may have the only copy of its snapshot.
    [[ $CPR_RUN =~ ^staged-[0-9a-f]+$ ]] || cpr::refuse "${RUN_DIR#"$ROOT"} is not a staged snapshot"
    rm -rf "$RUN_DIR"
    cpr::log "removed ${RUN_DIR#"$ROOT"}"
    cpr::finish ok
fi
etcd::refuse_external
final=$RUN_DIR/snapshot.db
cpr::report path "${final#"$ROOT"}"
if [ "$phase" = check ]; then
    cpr::report authorities "$(etcd::print_trusted_cas || :)"
    cpr::report free "$(file::free_bytes "$ROOT/var/lib")"
    cpr::report sha256 "$(file::sha256 "$final")"
    cpr::finish ok
fi
mkdir -p "${RUN_DIR%/*}" "$RUN_DIR"
# Cleanup knows this name.
PARTIAL_FILE=$RUN_DIR/.snapshot.$CPR_NONCE
cpr::remove_on_exit "$PARTIAL_FILE"

# A failure must not leave an empty run directory.
cpr::before_failure() {
    rm -f "$PARTIAL_FILE"
    rmdir --ignore-fail-on-non-empty "$RUN_DIR"
}

cat <&7 >"$PARTIAL_FILE" || cpr::fail "${PARTIAL_FILE#"$ROOT"} could not be written: $(cpr::last_error)"
[ "$(file::sha256 "$PARTIAL_FILE")" = "$expected" ] || cpr::fail 'the snapshot did not arrive intact'
touch -d "$time" "$PARTIAL_FILE"
sync "$PARTIAL_FILE"
file::replace "$PARTIAL_FILE" "$final"
cpr::log "stored a snapshot from $time in ${final#"$ROOT"}"
cpr::finish ok
