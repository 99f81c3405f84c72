# Verifies snapshots.

# The trailer is the SHA-256 of everything before it. etcd itself checks it only during a restore.
trailer_of() { tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n'; }
trailer_matches() { [ "$(head -c -32 "$1" | sha256sum | cut -d' ' -f1)" = "$(trailer_of "$1")" ]; } # SNAPSHOT

# Sets pages (yes, no), keys, newest_key and revision. If pages is no, the reason is in $work/pages-error.
check_pages() { # FILE PATH_IN_CONTAINER [RUNNER]
    local status code=0 run=${3:-in_member}
    pages=no keys=0 newest_key=0
    status=$($run 300 etcdutl snapshot status "$2" -w json 2>"$work/pages-error") || code=$?
    # Older images have no etcdutl. No other error may fall back: etcdctl 3.6 prints its help for this, and succeeds.
    if [ "$code" = 127 ]; then
        code=0
        status=$($run 300 etcdctl snapshot status "$2" -w json 2>"$work/pages-error") || code=$?
    fi
    case $code in 124 | 125) end_with unknown "the snapshot could not be verified: $(last_error "$work/pages-error")" ;; esac
    if [ "$code" = 0 ] && [[ $status =~ \"revision\":([0-9]+).*\"totalKey\":([0-9]+) ]]; then
        pages=yes newest_key=${BASH_REMATCH[1]} keys=${BASH_REMATCH[2]}
    fi
    # etcdutl reports the revision of the newest key, which a compaction may have passed.
    revision=$(database_facts "$1" | fact_of revision 0)
    [ "$revision" -ge "$newest_key" ] || revision=$newest_key
}
# Like check_pages, and also sets trailer (yes, no).
verify_snapshot() {
    local hashing
    trailer_matches "$1" 3>&- 4>&- & hashing=$!
    check_pages "$@"
    if wait "$hashing"; then trailer=yes; else trailer=no; fi
}
