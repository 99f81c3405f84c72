# start-etcd.sh NODE restored|DIRECTORY: starts etcd on this master with the data that this run prepared, or with an
# unmodified old directory. A quarantined directory stays in place, and etcd starts from a copy.
# uses: etcd-quorum

NODE=$1
source=$2
cpr::expect_node "$NODE"
etcd::lock_data
cpr::refuse_if_aborted
changed=no

# Gives the prepared data the owner of the old data.
# etcd may run as another user, as the CIS benchmark recommends.
copy_data_owner() {
    local reference=$ETCD_DATA_DIR/
    if [ -O "$ETCD_DATA_DIR" ] && [ -e "$QUARANTINE_DIR/member" ]; then
        reference=$QUARANTINE_DIR/member
    fi
    chown -R --reference="$reference" "$PREPARED_DIR/member"
}

if ! restore::has_started; then
    if [ "$source" = restored ]; then
        [ -e "$PREPARED_DIR/member" ] || cpr::refuse "there is no restored data in ${PREPARED_DIR#"$ROOT"}"
        if [ -e "$MEMBER_DIR" ]; then
            cpr::refuse "old data has reappeared in ${MEMBER_DIR#"$ROOT"}"
        fi
    elif [ "$ROOT$source" != "$MEMBER_DIR" ]; then
        etcd::require_movable_data
        rm -rf "$PREPARED_DIR"
        mkdir -p "$PREPARED_DIR"
        cp -aLT --reflink=auto "$ROOT$source" "$PREPARED_DIR/member"
        sync -f "$ETCD_DATA_DIR"
    else
        rm -rf "$PREPARED_DIR"
    fi
    restore::record started "$source"
fi
if [ -e "$PREPARED_DIR/member" ]; then
    if [ -e "$ETCD_MANIFEST" ] || [ -e "$MEMBER_DIR" ]; then
        etcd::stop
    fi
    restore::quarantine_data
    copy_data_owner
    mv -T "$PREPARED_DIR/member" "$MEMBER_DIR"
    if [ "$source" != restored ] && command -v restorecon >/dev/null; then
        restorecon -R "$MEMBER_DIR" || :
    fi
    sync -f "$ETCD_DATA_DIR"
    cpr::log "moved the selected data to ${MEMBER_DIR#"$ROOT"}"
    changed=yes
fi
if [ ! -e "$ETCD_MANIFEST" ]; then
    if [ ! -e "$SAVED_MANIFEST" ]; then
        SAVED_MANIFEST=$(platform::last_etcd_manifest)
    fi
    [ -n "$SAVED_MANIFEST" ] || cpr::fail 'cannot start etcd: no manifest was found'
    if [ "$source" = restored ] && [ -e "$RESTORES_DIR/$CPR_RUN.pods" ]; then
        read -r at target \
            < <(awk -v node="$NODE" '$1 == node { print $2, $3 } END { print 0, 0 }' "$RESTORES_DIR/$CPR_RUN.pods")
        restore::lower_pod_revision "$at" "$target"
    fi
    etcd::restore_manifest
    changed=yes
fi
[ -e "$ETCD_MANIFEST" ] || cpr::fail "cannot start etcd: ${MEMBER_DIR#"$ROOT"} has no WAL"
platform::ensure_etcd_starts
cpr::report changed $changed
cpr::finish ok
