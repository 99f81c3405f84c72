# prepare-restore.sh NODE survivor|copy|database|snapshot PATH IDENTITY REVISION RAISED PEER_URL [CORRUPT]: takes a
# snapshot, restores it next to the old data, and verifies that the result accepts writes. Nothing is stopped.
# IDENTITY: the source's cluster ID, a member that a database lists, or a snapshot's trailer.
# CORRUPT: the approvers have accepted data with that alarm.
# uses: etcd-membership etcd-tools-pod etcd-snapshot etcd-compatibility etcd-isolated etcd-wal

NODE=$1
method=$2
SOURCE=$ROOT$3
IDENTITY=$4
minimum_revision=$5
raised=$6
peer_url=$7
accepted_alarm=${8:-}
cpr::expect_node "$NODE"
etcd::lock_data
etcd::make_run_dir

# A failure must not leave the temporary pod running.
cpr::before_failure() {
    etcd_tools::stop_pod
}

# Reports the result and exits.
# Arguments: CHANGED
finish() {
    etcd_tools::stop_pod
    cpr::report changed "$1"
    cpr::report revision "$(etcd_files::fact revision <"$PREPARED_DIR/record")"
    cpr::report cluster "$(etcd_files::fact cluster <"$PREPARED_DIR/record")"
    cpr::report disarmed "$(etcd_files::fact disarmed <"$PREPARED_DIR/record")"
    cpr::finish ok
}

if grep -qsxF "of $*" "$PREPARED_DIR/record"; then
    finish no
fi
if restore::has_started; then
    cpr::refuse 'this run has already restored different data on this node'
fi

rm -rf "$PREPARED_DIR" "$RUN_DIR/.snapshot.new" "$ETCD_DATA_DIR/.cpr-snapshot-$CPR_RUN".*
platform::find_etcd_tools
platform::find_restore_tool
SCRATCH_DIR=$ETCD_DATA_DIR/.cpr-snapshot-$CPR_RUN.$CPR_NONCE
SCRATCH_DIR_FOR_TOOLS=$(platform::path_for_etcd_tools "$SCRATCH_DIR")
name=${ETCD_FLAGS[name]:-$NODE}
cpr::remove_on_exit "$SCRATCH_DIR"
mkdir -p "$SCRATCH_DIR" "$QUARANTINE_DIR"
SNAPSHOT=$SCRATCH_DIR/snapshot.db

# Saves SNAPSHOT through the running member.
snapshot_from_survivor() {
    # A member that was restarted in the meantime does not respond, and `snapshot save` would wait indefinitely.
    member::probe 4 status
    member::responded status || cpr::refuse 'the local member no longer responds'
    [ "$(member::cluster_id)" = "$IDENTITY" ] || cpr::refuse "the local member does not belong to cluster $IDENTITY"
    platform::run_etcd_tool 600 etcdctl snapshot save "$SCRATCH_DIR_FOR_TOOLS/snapshot.db" >/dev/null ||
        cpr::abort unknown "etcdctl snapshot save failed: $(cpr::last_error)"
}

# Saves SNAPSHOT from the directory SOURCE.
# The database lacks the latest writes in the WAL, so etcd replays a copy.
snapshot_from_copy() {
    mkdir "$SCRATCH_DIR/copy"
    cp -aLT --reflink=auto "$SOURCE" "$SCRATCH_DIR/copy/member"
    if [ "$(etcd_files::wal_facts "$SCRATCH_DIR/copy/member" | etcd_files::fact cluster)" != "$IDENTITY" ]; then
        cpr::refuse "${SOURCE#"$ROOT"} does not belong to cluster $IDENTITY"
    fi
    isolated_etcd::start "a copy of ${SOURCE#"$ROOT"}" copy --force-new-cluster
    isolated_etcd::query 600 snapshot save snapshot.db
    isolated_etcd::stop
    rm -rf "$SCRATCH_DIR/copy"
}

# Builds SNAPSHOT from the database in SOURCE, without its WAL.
# A snapshot is a database file followed by its SHA-256.
snapshot_from_database() {
    cp -L --reflink=auto "$SOURCE/snap/db" "$SNAPSHOT"
    if [[ $(etcd_files::database_facts "$SNAPSHOT") != *"listed $IDENTITY "* ]]; then
        cpr::refuse "the database in ${SOURCE#"$ROOT"} does not list member $IDENTITY"
    fi
    openssl dgst -sha256 -binary "$SNAPSHOT" >"$WORK_DIR/trailer"
    cat "$WORK_DIR/trailer" >>"$SNAPSHOT"
}

# Copies the approved snapshot to SNAPSHOT.
snapshot_from_file() {
    cp -L --reflink=auto "$SOURCE" "$SNAPSHOT"
    if [ "$(snapshot::print_trailer "$SNAPSHOT")" != "$IDENTITY" ]; then
        cpr::refuse "${SOURCE#"$ROOT"} is not the approved snapshot"
    fi
}

case $method in
survivor) snapshot_from_survivor ;;
copy) snapshot_from_copy ;;
database) snapshot_from_database ;;
snapshot) snapshot_from_file ;;
*) cpr::fail "'$method' is not a valid restore source" ;;
esac

snapshot::verify "$SNAPSHOT" "$SCRATCH_DIR_FOR_TOOLS/snapshot.db" platform::run_etcd_tool
[ "$SNAPSHOT_TRAILER_OK" = yes ] || cpr::fail 'the integrity trailer of the snapshot does not match'
if [ "$SNAPSHOT_PAGES_OK" != yes ]; then
    cpr::fail "the snapshot failed the page integrity check: $(cpr::last_error "$WORK_DIR/pages-error")"
fi
if ! [ "$SNAPSHOT_REVISION" -ge "$minimum_revision" ]; then
    cpr::refuse "the snapshot is at revision $SNAPSHOT_REVISION, but the plan requires at least $minimum_revision"
fi
alarms=$(etcd_files::database_facts "$SNAPSHOT" | sed -n 's/^alarm //p' | sort -u | paste -sd, -)
if [[ $alarms == *CORRUPT* && $accepted_alarm != CORRUPT ]]; then
    cpr::refuse 'the data has the CORRUPT alarm, which the plan did not mention'
fi
# The member's own directory is what the API servers last used. An arbiter has no API server to compare with.
if [ "$SOURCE" != "$MEMBER_DIR" ] && [ -e "$API_MANIFEST" ]; then
    etcd_files::required_encryption_keys "$SNAPSHOT" | cut -d' ' -f2 | sort >"$WORK_DIR/required"
    missing=$(api_server::encryption_keys | comm -13 - "$WORK_DIR/required" | paste -sd' ' -)
    if [ -n "$missing" ]; then
        cpr::refuse "the data is encrypted with keys that the API server does not have: $missing"
    fi
    if [ "$(platform::compare_release "$SNAPSHOT")" = other ]; then
        cpr::refuse 'the data is from a different release than the static pods of this master'
    fi
fi

# etcd counts from the newest key, which may be older than the newest compaction.
platform::run_etcd_tool 900 "$RESTORE_TOOL" snapshot restore "$SCRATCH_DIR_FOR_TOOLS/snapshot.db" \
    --data-dir "$SCRATCH_DIR_FOR_TOOLS/restored" --name "$name" \
    --initial-cluster "$name=$peer_url" --initial-advertise-peer-urls "$peer_url" \
    --initial-cluster-token "cpr-$CPR_RUN-$CPR_NONCE" \
    --bump-revision $((raised - SNAPSHOT_KEY_REVISION)) --mark-compacted >/dev/null ||
    cpr::fail "$RESTORE_TOOL snapshot restore failed: $(cpr::last_error)"
database=$SCRATCH_DIR/restored/member/snap/db
if [ "$method" = snapshot ]; then
    rm "$SNAPSHOT"
else
    mv -fT "$SNAPSHOT" "$RUN_DIR/.snapshot.new"
    sync "$RUN_DIR/.snapshot.new"
fi

# Prints a field of the last `etcdctl -w fields` response.
# Arguments: NAME
response_field() {
    sed -n "s/^\"$1\" : //p" "$WORK_DIR/answer" | awk 'NR == 1'
}

platform::find_etcd_quota

# Succeeds if the size is at least this share of the quota.
# Arguments: BYTES PERCENT
fills_quota() {
    [ -n "$ETCD_QUOTA" ] && [ "$1" -ge $((ETCD_QUOTA * $2 / 100)) ]
}

# Compacts and defragments the restored data. Exits if it still fills the quota.
reclaim_space() {
    local used free
    isolated_etcd::query 600 compaction "$(response_field Revision)" --physical
    # bbolt counts freed pages only after its next commit.
    isolated_etcd::query 10 put /cpr-restore-probe "$CPR_RUN"
    sleep 1
    isolated_etcd::query 10 endpoint status -w json
    used=$(jq -ner 'input[0].Status.dbSizeInUse' "$WORK_DIR/answer") ||
        cpr::fail 'the temporary etcd did not report its database size'
    free=$(file::free_bytes "$ETCD_DATA_DIR")
    if ! [ "$free" -gt $((used + used / 5)) ]; then
        cpr::fail "the restored data must be defragmented, which needs $((used + used / 5)) bytes; ${ETCD_DATA_DIR#"$ROOT"} has $free free"
    fi
    isolated_etcd::query 840 defrag
    isolated_etcd::query 10 endpoint status -w fields
    if fills_quota "$(response_field DBSize)" 95; then
        cpr::fail "live objects alone use $(response_field DBSize) bytes of the $ETCD_QUOTA byte quota. Raise $ETCD_QUOTA_SETTING in ${ETCD_MANIFEST#"$ROOT"} on every master, then retry"
    fi
}

# Alarms are stored in the database and survive a restore. Without writes, the API would stay unusable.
isolated_etcd::start 'the restored data' restored --name "$name"
if [ -n "$alarms" ]; then
    isolated_etcd::query 10 alarm disarm
fi
isolated_etcd::query 30 put /cpr-restore-probe "$CPR_RUN" -w fields
[ "$(response_field Revision)" -gt "$raised" ] || cpr::fail "$RESTORE_TOOL did not bump the revision"
printf -v restored_cluster %x "$(response_field ClusterID)"
if [[ $alarms == *NOSPACE* ]] || fills_quota "$(stat -c %s "$database")" 85; then
    reclaim_space
fi
isolated_etcd::query 30 del /cpr-restore-probe
for prefix in /kubernetes.io /registry; do
    isolated_etcd::query 30 get $prefix/operator.openshift.io/etcds/cluster --print-value-only
    jq -r '.status.nodeStatuses[]? | "\(.nodeName) \(.currentRevision // 0) \(.targetRevision // 0)"' \
        "$WORK_DIR/answer" >>"$WORK_DIR/pods"
done
isolated_etcd::stop

platform::remember_pod_revisions "$WORK_DIR/pods"
printf '%s\n' "of $*" "revision $SNAPSHOT_REVISION" "disarmed $alarms" "cluster $restored_cluster" \
    >"$SCRATCH_DIR/restored/record"
if [ "$method" != snapshot ]; then
    mv -T --backup=numbered "$RUN_DIR/.snapshot.new" "$RUN_DIR/snapshot.db"
fi
sync -f "$ETCD_DATA_DIR"
mv -T "$SCRATCH_DIR/restored" "$PREPARED_DIR"
sync "$QUARANTINE_DIR" "$RUN_DIR"
cpr::log "prepared a restore of revision $SNAPSHOT_REVISION in ${PREPARED_DIR#"$ROOT"}"
finish yes
