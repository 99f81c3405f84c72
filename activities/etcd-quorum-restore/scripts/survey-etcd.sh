# survey-etcd.sh NODE member|data|all MASTERS [SNAPSHOT [PEERS]]: reports the etcd state left on this master. Read-only.
# `member`: its own data directory. `data`: also quarantined directories. `all`: also its newest snapshot, or SNAPSHOT,
# and the last write in the audit log. PEERS: a line of "name address" for each other master in the inventory.
# uses: etcd-membership etcd-quorum etcd-empty etcd-snapshot etcd-compatibility etcd-wal

NODE=$1
SCOPE=$2
MASTERS=$3
SNAPSHOT=${4:-}
inventory_peers=${5:-}
cpr::expect_node "$NODE"
etcd::require_known_layout
for program in awk basenc dd jq ss tac; do
    command -v $program >/dev/null || cpr::fail "$program is not installed"
done
if [ "$SCOPE" = all ] && ! jq -n '"" | @base64d' >/dev/null; then
    cpr::fail 'a restore needs jq 1.6 or later'
fi

MEMBER_QUERIES=(status)
{
    member::probe 4 "${MEMBER_QUERIES[@]}"
    if member::responded status && etcd::leads_empty_cluster; then
        : >"$WORK_DIR/empty"
    fi
} &

# Probes the other masters. A master that refuses a connection is not powered off.
# Arguments: NAME HOST [PORT]
probe_peer() {
    local output state=silent
    if output=$(timeout 2 bash -c 'exec 5<>"/dev/tcp/$0/$1"' "${2//[][]/}" "${3:-2380}" 2>&1); then
        state=open
    elif [[ $output == *refused ]]; then
        state=refused
    fi
    echo "$1 $2 $state" >>"$WORK_DIR/peers"
}

: >"$WORK_DIR/peers"
while read -r name host port; do
    probe_peer "$name" "$host" "$port" &
done < <(platform::list_etcd_peers "$inventory_peers" 2>/dev/null || :)
platform::report_etcd_flags
cpr::report memberDirectory "${MEMBER_DIR#"$ROOT"}"

# Prints the name of the systemd unit that would mount the data directory.
data_mount_unit() {
    local path=${ETCD_DATA_DIR#"$ROOT"/}
    path=${path//-/\\x2d}
    echo "${path//\//-}.mount"
}

booted=$(systemctl show -p UserspaceTimestamp --value)
[ -n "$booted" ] || cpr::fail 'systemd does not report when this node was started'
cpr::report uptime "$(($(date +%s) - $(date -d "$booted" +%s)))"
cpr::report kubelet "$(cpr::yes_no grep -qx ActiveState=active <<<"$KUBELET_PROPERTIES")"
cpr::report unmounted "$(cpr::yes_no [ "$(systemctl show "$(data_mount_unit)" -p LoadState,ActiveState |
    grep -cxE 'LoadState=loaded|ActiveState=(inactive|failed)')" = 2 ])"
cpr::report listening "$(cpr::yes_no etcd::is_listening)"
cpr::report apiServer "$(cpr::yes_no [ -e "$API_MANIFEST" ])"
cpr::report installed "$(cpr::yes_no [ -n "$(platform::installed_etcd_manifest)" ])"
if [ -e "$ETCD_MANIFEST" ]; then
    cpr::report manifest in-place
elif [ -e "$SAVED_MANIFEST" ]; then
    cpr::report manifest held
else
    cpr::report manifest missing
fi
if restore::has_started; then
    cpr::report run started
elif [ -e "$RUN_DIR/aborted" ]; then
    cpr::report run aborted
else
    cpr::report run open
fi
restored_at=''
if [ -e "$RESTORES_DIR" ]; then
    restored_at=$(find "$RESTORES_DIR" -name '*.revision' ! -name "$CPR_RUN.*" -exec cat {} + | sort -n | tail -n1)
fi
cpr::report restoredAt "$restored_at"

# Prints the member's directory and, depending on SCOPE, up to eight others.
list_data_directories() {
    if [ -e "$MEMBER_DIR" ]; then
        echo "$MEMBER_DIR"
    fi
    if [ "$SCOPE" = member ]; then
        return 0
    fi
    # Where cpr, the etcd pod, the platform's scripts and administrators move data directories.
    file::newest_first "$ETCD_DATA_DIR"{/*,/*/member*,?*/member*,?*/etcd/member}/wal \
        "$ROOT"/var/lib/{etcd/member,etcd?*/member*,quarantine/*}/wal "$ROOT"/{,var/}tmp/{etcd*/,}member/wal |
        sed 's,/wal$,,' | awk -v own="$MEMBER_DIR" '$0 != own && !seen[$0]++ && ++n <= 8'
}

# Files too large to read during an observation are checked by the plan's first step, which rechecks every file.
# Arguments: FILE
is_small() {
    [ "$(stat -Lc %s "$1")" -le 2147483648 ]
}

# Prints the encryption keys that the data needs, and whether it is from this release.
# Arguments: DATABASE
compatibility_facts() {
    is_small "$1" || return 0
    if etcd_files::required_encryption_keys "$1"; then
        echo 'keys checked'
    fi
    echo "release $(platform::compare_release "$1")"
}

# Prints the facts that only the scope `all` needs.
# Arguments: DIRECTORY
database_details() {
    local database=$1/snap/db
    if [ "$SCOPE" != all ] || [ ! -f "$database" ]; then
        return 0
    fi
    echo "databaseBytes $(stat -Lc %s "$database")"
    etcd_files::read_until heartbeat etcd_files::database_heartbeat "$database" "$MASTERS" |
        sed 's/^heartbeat/databaseHeartbeat/'
    # There is time for only one quarantined directory: the newest.
    if [ "$1" = "$NEWEST_QUARANTINE" ]; then
        compatibility_facts "$database"
    fi
}

# Prints the names of the Raft snapshots, and of the databases that a leader sent with them.
# Arguments: DIRECTORY
list_raft_snapshots() {
    local file
    for file in "$1"/snap/*.snap{,.db}; do
        if [ -s "$file" ]; then
            echo "raftSnapshot ${file##*/}"
        fi
    done
}

number=0
NEWEST_QUARANTINE=''
while read -r directory; do
    if [ "$directory" != "$MEMBER_DIR" ]; then
        NEWEST_QUARANTINE=${NEWEST_QUARANTINE:-$directory}
    fi
    {
        echo "path ${directory#"$ROOT"}"
        echo "bytes $(du -sbL "$directory" | cut -f1)"
        # Listed first: a running member commits its database before it writes a snapshot.
        list_raft_snapshots "$directory"
        etcd_files::database_facts "$directory/snap/db"
        if etcd::is_empty_database "$directory/snap/db"; then
            echo 'empty yes'
        fi
        database_details "$directory"
        etcd_files::wal_facts "$directory" "$MASTERS"
        echo 'end yes'
    } >"$WORK_DIR/directory.$number" &
    number=$((number + 1))
done < <(list_data_directories)

# Prints "REVISION PATH" for up to four snapshots, highest revision first.
list_snapshots() {
    local file files=("$ROOT"/home/core/{assets/,}backup/{,*/}snapshot*.db
        "$ROOT"/var/lib/etcd-{recovery,auto-backup}/*/snapshot*.db)
    platform::find_site_snapshots
    files+=("${SITE_SNAPSHOTS[@]}")
    if [ -n "$SNAPSHOT" ]; then
        files=("$ROOT$SNAPSHOT")
    fi
    file::newest_first "${files[@]}" | awk '!seen[$0]++ && ++n <= 30' | while read -r file; do
        echo "$(etcd_files::database_facts "$file" | etcd_files::fact revision 0) $file"
    done | sort -rn | awk 'NR <= 4'
}

# Prints "name value" lines for a snapshot.
# Arguments: FILE
snapshot_facts() {
    local bytes comparing
    bytes=$(stat -Lc %s "$1")
    printf '%s\n' "path ${1#"$ROOT"}" "bytes $bytes" "trailer $(snapshot::print_trailer "$1")"
    etcd_files::database_facts "$1"
    if etcd::is_empty_database "$1"; then
        echo 'empty yes'
    fi
    if [ $((bytes % 512)) != 32 ]; then
        echo 'whole no'
    else
        compatibility_facts "$1" >"$WORK_DIR/compatibility" &
        comparing=$!
        if is_small "$1"; then
            echo "whole $(cpr::yes_no snapshot::trailer_matches "$1")"
        else
            echo 'whole unchecked'
        fi
        etcd_files::database_heartbeat "$1" "$MASTERS" ||
            tail -c 2147483648 "$1" | etcd_files::newest_heartbeat "$MASTERS"
        wait "$comparing"
        cat "$WORK_DIR/compatibility"
    fi
    echo 'end yes'
}

# Prints the time of the last successful write in the audit log.
last_write_time() {
    api_server::with_rotated_logs "$(platform::audit_logs | awk 'NR == 1')" | awk 'NR <= 2' | xargs -r tac |
        grep -aE '"verb":"(update|patch|delete)"' |
        grep -aFm1 '"code":200' | jq -r .stageTimestamp
}

# Prints runtime, kubelet or nothing.
# A restore needs both the kubelet and the runtime to start etcd. If merely busy, they respond within these timeouts.
find_stalled() {
    local code=0
    curl -q -s --noproxy '*' -m 15 -o /dev/null http://127.0.0.1:10248/healthz || code=$?
    if ! container::crictl 15 ps -q >/dev/null; then
        echo runtime
    elif [ "$code" = 28 ]; then
        echo kubelet
    fi
}

if [ "$SCOPE" = all ]; then
    find_stalled >"$WORK_DIR/stalled" &
    while read -r _ file; do
        facts=$(snapshot_facts "$file")
        number=$((number + 1))
        cpr::report "snapshot.$number" "$facts"
        [[ $facts == *$'\nwhole no'* || $facts == *$'\nempty yes'* ]] || break
    done < <(list_snapshots)
    cpr::report arbiter "$(cpr::yes_no grep -q 'node-labels=[^ ]*node-role.kubernetes.io/arbiter' \
        < <(systemctl show kubelet -p ExecStart))"
    cpr::report clientCertificate "$(cpr::yes_no kubelet::has_valid_certificate)"
    cpr::report encryptionKeys "$(api_server::encryption_keys)"
    cpr::report images "$(platform::static_pod_images | sha256sum | cut -c1-12)"
    cpr::report lastWrite "$(last_write_time 2>/dev/null || :)"
fi

wait
for file in "$WORK_DIR"/directory.*; do
    if [ -e "$file" ]; then
        cpr::report "${file##*/}" "$(cat "$file")"
    fi
done
if [ -s "$WORK_DIR/stalled" ]; then
    cpr::report stalled "$(<"$WORK_DIR/stalled")"
fi
member::report_responses
cpr::report empty "$(cpr::yes_no [ -e "$WORK_DIR/empty" ])"
cpr::report peers "$(sort "$WORK_DIR/peers")"
cpr::finish ok
