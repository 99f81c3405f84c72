# compact-etcd.sh NODE CLUSTER OWN: compacts etcd up to its current revision, through the local member OWN.
# uses: etcd-membership etcd-space

NODE=$1
cluster=$2
OWN=$3
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
etcd::find_container "$NODE"
member::expect_identity "$cluster" "$OWN"
space::measure
space::require_no_defrag
member::probe 8 read
member::require_response read 'the revision'
REVISION=$(jq -r .header.revision "$WORK_DIR/read")
[[ $REVISION =~ ^[1-9][0-9]+$ ]] || cpr::abort unknown 'could not read the revision of the local member'
cpr::log "compacting etcd at revision $REVISION"
changed=no
# Compact twice: a member frees compacted space, and counts it as free, only on its next write. Under the alarm, the
# second compaction is the only such write.
for up_to in $((REVISION - 1)) "$REVISION"; do
    # Returns when this member has compacted. The others compact in the background.
    if platform::exec_in_etcd 400 etcdctl --command-timeout=390s compaction "$up_to" --physical \
        >"$WORK_DIR/reply" 2>&1; then
        changed=yes
        continue
    fi
    grep -q 'required revision has been compacted' "$WORK_DIR/reply" ||
        cpr::abort unknown "etcd did not confirm the compaction: $(cpr::last_error "$WORK_DIR/reply")"
done

# Succeeds once the other members have compacted.
# A repeated physical compaction changes nothing, and returns only when the member that receives it has finished. If
# one cannot be asked or takes longer, the caller watches the members' sizes instead.
others_finished() {
    local url urls request_jobs=() job all=yes
    urls=$(jq -r --arg own "$OWN" '.members[] | select(.ID != $own) | .clientURLs[0] // "none"' \
        "$WORK_DIR/members") || return
    # A loopback address would reach this member again.
    if grep -qE '^none$|//(localhost|127\.|0\.0\.0\.0|\[::1?\])' <<<"$urls"; then
        return 1
    fi
    for url in $urls; do
        { ETCD_ENDPOINTS=$url platform::exec_in_etcd 17 etcdctl --command-timeout=15s compaction "$REVISION" \
            --physical 2>&1 || :; } |
            grep -c 'required revision has been compacted' >/dev/null &
        request_jobs+=($!)
    done 3>&- 4>&-
    for job in "${request_jobs[@]}"; do
        wait "$job" || all=no
    done
    [ $all = yes ]
}

if others_finished; then
    cpr::report finished all
fi
cpr::report changed $changed
cpr::report revision "$REVISION"
cpr::finish ok
