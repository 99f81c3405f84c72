# Verifies snapshots.
# uses: etcd-member etcd-files

# The results of the last checks: yes, no or, for the pages, unchecked.
declare SNAPSHOT_PAGES_OK SNAPSHOT_TRAILER_OK
# The number of keys, the revision of the newest one, and the revision of the snapshot.
declare SNAPSHOT_KEY_COUNT SNAPSHOT_KEY_REVISION SNAPSHOT_REVISION

# Prints the trailer in hexadecimal.
# The trailer is the SHA-256 of everything before it. etcd itself checks it only during a restore.
# Arguments: SNAPSHOT
snapshot::print_trailer() {
    tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n'
}

# Succeeds if the trailer matches the contents.
# Arguments: SNAPSHOT
snapshot::trailer_matches() {
    [ "$(head -c -32 "$1" | sha256sum | cut -d' ' -f1)" = "$(snapshot::print_trailer "$1")" ]
}

# Sets the variables above, except SNAPSHOT_TRAILER_OK. Unless the check passes, the reason is in $WORK_DIR/pages-error.
# Arguments: FILE PATH_IN_CONTAINER [RUNNER]
snapshot::check_pages() {
    local status code=0 run=${3:-platform::exec_in_etcd}
    SNAPSHOT_PAGES_OK=no
    SNAPSHOT_KEY_COUNT=0
    SNAPSHOT_KEY_REVISION=0
    status=$($run 300 etcdutl snapshot status "$2" -w json 2>"$WORK_DIR/pages-error") || code=$?
    # Older images have no etcdutl. No other error may fall back: etcdctl 3.6 prints its help for this, and succeeds.
    if [ "$code" = 127 ]; then
        code=0
        status=$($run 300 etcdctl snapshot status "$2" -w json 2>"$WORK_DIR/pages-error") || code=$?
        if [ "$code" = 0 ] && [[ $status != *'"totalKey"'* ]]; then
            SNAPSHOT_PAGES_OK=unchecked
            echo "the etcd image ${ETCD_POD[image]:+${ETCD_POD[image]} }has no etcdutl" >"$WORK_DIR/pages-error"
            if etcd_unit::is_used; then
                echo "${ETCD_UNIT_BIN#"$ROOT"} has no etcdutl" >"$WORK_DIR/pages-error"
            fi
        fi
    fi
    case $code in
    124 | 125) cpr::abort unknown "the snapshot could not be verified: $(cpr::last_error "$WORK_DIR/pages-error")" ;;
    esac
    if [ "$code" = 0 ] && [[ $status =~ \"revision\":([0-9]+).*\"totalKey\":([0-9]+) ]]; then
        SNAPSHOT_PAGES_OK=yes
        SNAPSHOT_KEY_REVISION=${BASH_REMATCH[1]}
        SNAPSHOT_KEY_COUNT=${BASH_REMATCH[2]}
    fi
    # etcdutl reports the revision of the newest key, which a compaction may have passed.
    SNAPSHOT_REVISION=$(etcd_files::database_facts "$1" | etcd_files::fact revision 0)
    if ! [ "$SNAPSHOT_REVISION" -ge "$SNAPSHOT_KEY_REVISION" ]; then
        SNAPSHOT_REVISION=$SNAPSHOT_KEY_REVISION
    fi
}

# Like snapshot::check_pages, and also sets SNAPSHOT_TRAILER_OK (yes, no).
# Arguments: FILE PATH_IN_CONTAINER [RUNNER]
snapshot::verify() {
    local hashing
    snapshot::trailer_matches "$1" 3>&- 4>&- &
    hashing=$!
    snapshot::check_pages "$@"
    if wait "$hashing"; then
        SNAPSHOT_TRAILER_OK=yes
    else
        SNAPSHOT_TRAILER_OK=no
    fi
}
