# restore-etcd.sh NODE all|manifest: restores the data and manifest that this run quarantined, or only the manifest. The
# caller must check the member list first: a removed member's data must never be restored.
# uses: etcd-stop

NODE=$1
what=$2
if [ "$what" != all ] && [ "$what" != manifest ]; then
    cpr::fail "'$what' is not a valid restore scope"
fi
cpr::expect_node "$NODE"
etcd::lock_data
etcd::mark_run_aborted

# Reports the result and exits.
# Arguments: CHANGED WHY
finish() {
    cpr::report changed "$1"
    cpr::report why "$2"
    cpr::finish ok
}

if [ ! -d "$QUARANTINE_DIR" ]; then
    finish no 'this run has not quarantined anything'
fi
changed=no

# Exits without starting etcd.
finish_stopped() {
    finish no "etcd stays stopped, because it has no data; its manifest is in ${LAST_ETCD_MANIFEST#"$ROOT"}"
}

if [ "$what" = manifest ]; then
    if platform::etcd_must_stay_stopped; then
        finish_stopped
    fi
    if [ ! -e "$ETCD_MANIFEST" ]; then
        changed=yes
    fi
    etcd::restore_manifest
    [ -e "$ETCD_MANIFEST" ] || cpr::fail "${ETCD_MANIFEST#"$ROOT"} does not exist, and there is no copy to restore"
    finish "$changed" "the manifest is in place; the quarantined files stay in ${QUARANTINE_DIR#"$ROOT"}"
fi
if [ -e "$QUARANTINE_DIR/member" ]; then
    etcd::require_movable_data
    if [ -e "$MEMBER_DIR" ]; then
        cpr::refuse "there is new data in ${MEMBER_DIR#"$ROOT"}: the old data stays in ${QUARANTINE_DIR#"$ROOT"}"
    fi
    etcd::remove_manifest
    etcd::stop
    if [ -e "$MEMBER_DIR" ]; then
        etcd::restore_manifest
        cpr::refuse "etcd has written new data to ${MEMBER_DIR#"$ROOT"} in the meantime: the old data stays in ${QUARANTINE_DIR#"$ROOT"}"
    fi
    mv -nT "$QUARANTINE_DIR/member" "$MEMBER_DIR"
    if [ -e "$QUARANTINE_DIR/member" ]; then
        cpr::fail "${MEMBER_DIR#"$ROOT"} was not restored"
    fi
    sync -f "$ETCD_DATA_DIR"
    cpr::log "restored ${MEMBER_DIR#"$ROOT"}"
    changed=yes
fi
if platform::etcd_must_stay_stopped; then
    finish_stopped
fi
if [ ! -e "$ETCD_MANIFEST" ]; then
    changed=yes
fi
etcd::restore_manifest
[ -e "$ETCD_MANIFEST" ] || cpr::fail "${ETCD_MANIFEST#"$ROOT"} does not exist, and there is no copy to restore"
rm -f "$QUARANTINE_DIR/done" "$SAVED_MANIFEST" "$SAVED_MANIFEST".* "$QUARANTINE_DIR"/.manifest.*
rmdir "$QUARANTINE_DIR"
sync "${QUARANTINE_DIR%/*}"
finish "$changed" 'the original etcd data and manifest are in place'
