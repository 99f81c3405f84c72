# snapshot-etcd.sh NODE CLUSTER OWN REVISION: takes a snapshot through the local member OWN, verifies it, and stores it
# in the run's directory. REVISION is the highest revision of any healthy member beforehand. An existing snapshot from
# this run is checked against its record. If it is over an hour old it lacks recent writes, so it is kept and a new one
# is taken.
# uses: etcd-membership etcd-snapshot

NODE=$1
cluster=$2
own=$3
floor=$4
cpr::expect_node "$NODE"
cpr::lock
etcd::require_known_layout
[[ $floor =~ ^[0-9]{1,19}$ ]] || cpr::fail "'$floor' is not a valid revision"
etcd::make_run_dir
SNAPSHOT_FILE=$RUN_DIR/snapshot.db
RECORD_FILE=$RUN_DIR/snapshot.record

# Reports the result, with the values in the record, and exits.
# Arguments: CHANGED PLACED
finish() {
    local key value
    cpr::report changed "$1"
    cpr::report placed "$2"
    cpr::report path "${SNAPSHOT_FILE#"$ROOT"}"
    while IFS='=' read -r key value; do
        cpr::report "$key" "$value"
    done <"$RECORD_FILE"
    cpr::finish ok
}

# Succeeds if the existing snapshot is over an hour old.
is_outdated() {
    [ $(($(stat -c %Y "$WORK_DIR") - $(stat -c %Y "$SNAPSHOT_FILE"))) -gt 3600 ]
}

# Call only once a new snapshot exists: an hour-old snapshot is too old for a member removal, but far better than none.
rename_outdated() {
    local aged
    [ -e "$SNAPSHOT_FILE" ] || return 0
    aged=$RUN_DIR/snapshot-$(date -d "@$(stat -c %Y "$SNAPSHOT_FILE")" +%Y%m%dT%H%M%SZ)
    if [ -e "$RECORD_FILE" ]; then
        cp -p "$RECORD_FILE" "$aged.record"
    fi
    mv -nT "$SNAPSHOT_FILE" "$aged.db"
    if [ -e "$SNAPSHOT_FILE" ]; then
        cpr::fail "${SNAPSHOT_FILE#"$ROOT"} is older than an hour and could not be renamed"
    fi
}

if [ -e "$SNAPSHOT_FILE" ] && ! is_outdated; then
    etcd::lower_priority
    if [ ! -e "$RECORD_FILE" ] || ! grep -qxF "sha256=$(file::sha256 "$SNAPSHOT_FILE")" "$RECORD_FILE"; then
        cpr::fail "${SNAPSHOT_FILE#"$ROOT"} failed verification: it does not match its record, so it was modified after it was taken"
    fi
    finish no yes
fi

etcd::find_container "$NODE"
member::expect_identity "$cluster" "$own"
etcd::lower_priority
rm -rf "$ETCD_DATA_DIR/.cpr-snapshot-$CPR_RUN".*
rm -f "$RUN_DIR"/.snapshot.*
size=$(stat -c %s "$ETCD_DATA_DIR/member/snap/db")
needed=$((size + size / 10 + 67108864))

# Exits unless more than this is free.
# Arguments: DIRECTORY BYTES
require_free_space() {
    local free
    free=$(file::free_bytes "$1")
    [ "$free" -gt "$2" ] || cpr::fail "only $free bytes are free in ${1#"$ROOT"}; a snapshot needs $2"
}

# The container must see the file. If etcd has its own small disk, the container's /tmp is on the node's main disk.
scratch=$ETCD_DATA_DIR
inside=$ETCD_DATA_DIR_IN_POD
copies=no
if [ "$(stat -Lc %d "$ETCD_DATA_DIR")" != "$(stat -Lc %d "$RUN_DIR")" ]; then
    copies=yes
    require_free_space "$RUN_DIR" "$needed"
    if [ "$(file::free_bytes "$ETCD_DATA_DIR")" -le "$needed" ]; then
        pid=$(container::crictl 8 inspect "$ETCD_CONTAINER" | jq -ner 'input.info.pid | numbers') ||
            container::abort_unresponsive
        scratch=$ROOT/proc/$pid/root/tmp
        inside=/tmp
        rm -rf "$scratch"/.cpr-snapshot-*
        require_free_space "$RUN_DIR" $((2 * needed))
    fi
fi
require_free_space "$scratch" "$needed"
location=$scratch/.cpr-snapshot-$CPR_RUN.$CPR_NONCE
cpr::remove_on_exit "$location"
taken=$location/snapshot.db
inside+=/${location##*/}/snapshot.db
mkdir "$location"

platform::exec_in_etcd 540 etcdctl snapshot save "$inside" >/dev/null ||
    cpr::abort unknown "etcdctl snapshot save failed: $(cpr::last_error)"
chmod 600 "$taken"
bytes=$(stat -c %s "$taken")
{ sync "$taken" && file::sha256 "$taken"; } >"$WORK_DIR/sum" 3>&- 4>&- &
summing=$!
snapshot::verify "$taken" "$inside"
wait "$summing"
sum=$(<"$WORK_DIR/sum")
if [ "$SNAPSHOT_PAGES_OK" = unchecked ]; then
    cpr::refuse "the snapshot cannot be verified: $(<"$WORK_DIR/pages-error")"
fi
if [ "$SNAPSHOT_PAGES_OK" != yes ]; then
    cpr::report pagesError "$(cpr::last_error "$WORK_DIR/pages-error")"
fi
printf '%s\n' "sha256=$sum" "bytes=$bytes" "trailer=$SNAPSHOT_TRAILER_OK" "pages=$SNAPSHOT_PAGES_OK" \
    "revision=$SNAPSHOT_REVISION" "keys=$SNAPSHOT_KEY_COUNT" "floor=$floor" >"$WORK_DIR/record"
if [ "$SNAPSHOT_TRAILER_OK" = no ] || [ "$SNAPSHOT_PAGES_OK" = no ] || [ "$SNAPSHOT_REVISION" -lt "$floor" ]; then
    RECORD_FILE=$WORK_DIR/record
    finish yes no
fi

if [ $copies = yes ]; then
    moved=$RUN_DIR/.snapshot.$CPR_NONCE
    cp -p "$taken" "$moved"
    sync "$moved"
    cmp -s "$taken" "$moved" || cpr::fail 'the copy of the snapshot does not match the original'
    taken=$moved
fi
rename_outdated
# Write the record first, so that a snapshot under its final name always has one.
cat "$WORK_DIR/record" >"$RECORD_FILE.new"
sync "$RECORD_FILE.new"
mv -fT "$RECORD_FILE.new" "$RECORD_FILE"
mv -nT "$taken" "$SNAPSHOT_FILE"
sync "$RUN_DIR"
cpr::log "saved an etcd snapshot at revision $SNAPSHOT_REVISION to ${SNAPSHOT_FILE#"$ROOT"}"
finish yes yes
