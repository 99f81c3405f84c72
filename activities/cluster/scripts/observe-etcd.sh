# observe-etcd.sh NODE [member|brief]: reports the local etcd member's responses and its files on disk; with `member`,
# only the responses. With `brief`, waits less for the other members, because one is known to be unreachable.
# Read-only, takes no lock. Returns addresses, IDs, dates, hashes and counts, never a key or any data.
# uses: etcd-membership etcd-tools

NODE=$1
MODE=${2:-}
cpr::expect_node "$NODE"
etcd::refuse_external
platform::find_etcd_gateway

# Reports the member's responses, if its container is running.
observe_member() {
    local ETCD_CONTAINER
    grep -q $'^etcd\tCONTAINER_RUNNING\t' "$WORK_DIR/containers" || return 0
    ETCD_CONTAINER=$(etcd::choose_container <"$WORK_DIR/containers")
    # Four seconds allow for a busy member.
    member::probe 4 status members alarms read
    member::report_responses
    # Without quorum the member reaches no peers, and the query would only time out.
    if member::responded read; then
        report_reachable_members
    fi
}

# Checks which members are reachable. An unresponsive member gets four seconds, since it may only be busy. A member that
# refuses two connections is skipped, because nothing is listening.
report_reachable_members() {
    local url alive output seconds=4
    { jq -r '.members[].clientURLs // [] | .[]' "$WORK_DIR/members" |
        grep -xE 'https?://[][A-Za-z0-9./:_%-]+'; } >"$WORK_DIR/urls" 2>/dev/null || return 0
    : >"$WORK_DIR/refused"
    if [ "$MODE" = brief ]; then
        seconds=2
    else
        while read -r url; do
            if refuses_connections "$url"; then
                printf '%s\n' "$url" >>"$WORK_DIR/refused"
            fi &
        done <"$WORK_DIR/urls"
    fi
    wait
    alive=$(grep -vxFf "$WORK_DIR/refused" "$WORK_DIR/urls" | paste -sd, || :)
    echo '[]' >"$WORK_DIR/reach"
    if [ -n "$alive" ]; then
        ETCD_ENDPOINTS=$alive platform::exec_in_etcd 8 etcdctl "--command-timeout=${seconds}s" --dial-timeout=2s \
            -w json endpoint health >"$WORK_DIR/reach" 2>"$WORK_DIR/reach-error" ||
            cpr::report reachError "$(cpr::last_error "$WORK_DIR/reach-error")"
    fi
    if [ -s "$WORK_DIR/refused" ]; then
        output=$(jq -c --arg refused "$(cat "$WORK_DIR/refused")" \
            '. + ($refused | split("\n") | map({endpoint: ., health: false, error: "connection refused"}))' \
            "$WORK_DIR/reach" 2>/dev/null) || output=''
    else
        output=$(cat "$WORK_DIR/reach")
    fi
    cpr::report reach "$output"
}

# Succeeds if two connections in a row are refused.
# Arguments: URL
refuses_connections() {
    local location=${1#*://} host output try
    location=${location%%/*}
    host=${location%:*}
    for try in 1 2; do
        if [ $try != 1 ]; then
            sleep 0.5
        fi
        # A separate process, so that a connection that hangs can be timed out.
        if output=$(timeout 1 bash -c 'exec 5<>"/dev/tcp/$0/$1"' "${host//[][]/}" "${location##*:}" 2>&1); then
            return 1
        fi
        [[ $output == *': Connection refused' ]] || return 1
    done
}

if etcd::list_containers "$NODE" >"$WORK_DIR/containers" 2>"$WORK_DIR/runtime"; then
    cpr::report containers "$(cat "$WORK_DIR/containers")"
    RESULTS_FILE=$WORK_DIR/member-values observe_member &
else
    cpr::report runtimeError "$(cpr::last_error "$WORK_DIR/runtime")"
    cpr::report logUnreadable yes
fi

# Adds the results of the background job, and exits.
finish() {
    wait
    if [ -e "$WORK_DIR/member-values" ]; then
        cat "$WORK_DIR/member-values" >>"$WORK_DIR/values"
    fi
    cpr::finish ok
}

if [ "$MODE" = member ]; then
    finish
fi

cpr::report nodeName "$NODE"
cpr::report nodeTime "$(clock::iso)"

# Prints the free space.
# Uses the nearest existing parent if the directory does not exist yet.
# Arguments: DIRECTORY
free_bytes_for() {
    local directory=$1
    while [ ! -d "${directory:-/}" ]; do
        directory=${directory%/*}
    done
    file::free_bytes "${directory:-/}"
}

# Prints bytes in hexadecimal, or fewer at the end of the file.
# Arguments: FILE OFFSET COUNT
print_bytes() {
    local bytes
    bytes=$(dd if="$1" iflag=skip_bytes skip="$2" bs="$3" count=1 status=none | od -An -v -tx1) || return
    printf '%s' "${bytes//[[:space:]]/}"
}

# The two meta pages of the database, and the first record of the newest WAL file. They contain no data.
# Fails if a file exists but cannot be read.
report_data_files() {
    local member=$ETCD_DATA_DIR/member any_file first=missing second='' record=missing wal_files=("$ETCD_WAL_DIR"/*.wal)
    if [ ! -d "$member" ]; then
        cpr::report data.state missing
        return 0
    fi
    any_file=$(find -L "$member" -type f -print -quit) || return
    if [ -z "$any_file" ]; then
        cpr::report data.state empty
        return 0
    fi
    if [ -f "$member/snap/db" ]; then
        first=$(print_bytes "$member/snap/db" 0 80) || return
        second=$(print_bytes "$member/snap/db" "$(getconf PAGESIZE)" 80) || return
    fi
    if etcd::has_wal; then
        record=$(print_bytes "${wal_files[-1]}" 0 12) || return
    fi
    cpr::report data.state present
    cpr::report data.database "$first${second:+ $second}"
    cpr::report data.log "$record"
}

if [ -n "$LAYOUT_ERROR" ] || ! report_data_files 2>"$WORK_DIR/data-error"; then
    cpr::report data.state unknown
    cpr::report data.error "${LAYOUT_ERROR:-$(cpr::last_error "$WORK_DIR/data-error")}"
fi
if etcd::has_separate_wal; then
    cpr::report data.walDirectory "${ETCD_WAL_DIR#"$ROOT"}"
fi
cpr::report data.free "$(free_bytes_for "$ETCD_DATA_DIR")"
if [ -d "$ETCD_DATA_DIR" ] && [ -w "$ETCD_DATA_DIR" ]; then
    cpr::report data.writable yes
else
    cpr::report data.writable no
fi
cpr::report data.ownMount "$(cpr::yes_no etcd::data_is_own_mount)"
cpr::report data.path "${ETCD_DATA_DIR#"$ROOT"}"
cpr::report room "$(free_bytes_for "$ROOT/var/lib/etcd-recovery")"

platform::report_etcd_pod
cpr::report addresses "$(timeout 2 ip -o address show scope global 2>/dev/null || :)"

if [ -f "$ETCD_MANIFEST" ]; then
    sed -E "s/$LOWERED_REVISION_LABEL/\"revision\"/" "$ETCD_MANIFEST" >"$WORK_DIR/manifest"
    cpr::report manifest.sha256 "$(file::sha256 "$WORK_DIR/manifest")"
    # The revision label is only in the file itself. The worker parses the body and does not pass it on.
    cpr::report manifest.body "$(head -c 262144 "$WORK_DIR/manifest")"
fi

# Prints "REVISION HASH" for each installed copy of the manifest.
hash_manifest_revisions() {
    local copies=("$STATIC_POD_RESOURCES"/etcd-pod-*/etcd-pod.yaml) sum path
    [ -e "${copies[0]}" ] || return 0
    # Ignore copies that are pruned in the meantime.
    { sha256sum -- "${copies[@]}" 2>/dev/null || :; } | while read -r sum path; do
        path=${path%/*}
        printf '%s %s\n' "${path##*-}" "$sum"
    done
}

cpr::report manifest.copies "$(hash_manifest_revisions)"

# Prints usable, missing, unparsable, key-mismatch or expired.
# Arguments: CERTIFICATE KEY
certificate_state() {
    local certificate=$1 key=$2 output public expired=no
    if [ ! -f "$certificate" ] || [ ! -f "$key" ]; then
        echo missing
        return
    fi
    # Reads the public key and checks expiration in one call, because starting openssl is the main cost.
    output=$(openssl x509 -in "$certificate" -noout -pubkey -checkend 0 2>/dev/null) || expired=yes
    if [[ $output != *'-----END PUBLIC KEY-----'* ]]; then
        echo unparsable
    elif ! public=$(openssl pkey -in "$key" -pubout 2>/dev/null) || [ -z "$public" ]; then
        echo unparsable
    elif [[ $output != *"$public"* ]]; then
        echo key-mismatch
    elif [ $expired = yes ]; then
        echo expired
    else
        echo usable
    fi
}

platform::find_etcd_serving_certificate

# Prints a certificate's state and name.
# Arguments: CERTIFICATE KEY
describe_certificate() {
    local name=${1##*/}
    echo "$(certificate_state "$@") ${name%.crt}"
}

cpr::report certificates "$(
    describe_certificate "$ETCD_CERT" "$ETCD_KEY"
    describe_certificate "$ETCD_SERVING_CERT" "$ETCD_SERVING_KEY"
)"

# The cause of a crash is at the end of the log. Reads two etcd containers, because the newest may have just started.
# Fails if a log could not be read.
# Arguments: CONTAINER_LIST
print_log_tails() {
    local id code=0
    while read -r id; do
        container::print_log_end "$id" 100 || code=1
    done < <(awk -F'\t' '($1 == "etcd" && ++etcd <= 2) || ($1 == "etcd-ensure-env-vars" && !init++) { print $3 }' "$1")
    return $code
}

# When a container crashes again, the kubelet removes its predecessor, which may be the only one that was listed.
# Fails if a log still could not be read.
read_current_logs() {
    print_log_tails "$WORK_DIR/containers" >"$WORK_DIR/log" && return 0
    etcd::list_containers "$NODE" >"$WORK_DIR/relisted" 2>/dev/null &&
        [ "$(<"$WORK_DIR/containers")" != "$(<"$WORK_DIR/relisted")" ] &&
        print_log_tails "$WORK_DIR/relisted" >>"$WORK_DIR/log"
}

# At startup, a member compares its data with its peers' and exits on a mismatch. Its own data is the corrupt copy only
# if a majority disagrees with it. The number of masters comes from the manifest.
majority_size() {
    local masters
    masters=$({ grep -oE 'NODE_[A-Za-z0-9_]+_ETCD_NAME' "$ETCD_MANIFEST" 2>/dev/null || :; } | sort -u | wc -l)
    echo $((masters < 3 ? 99 : masters / 2 + 1))
}

# Prints NAME=COUNT lines for the log on standard input.
# The messages that etcd 3.5, 3.6 and bbolt log for unreadable data. Lock, permission and timeout errors are not
# corruption. `raftUnusable`: the WAL or a Raft snapshot is damaged or ahead of the database, which may be intact.
count_log_patterns() {
    head -c 4194304 | awk -v majority="$(majority_size)" '
        /already locked|permission denied|"error":"timeout"|no space left on device|too many open files/ { outside = 1 }
        !outside && /crc mismatch|failed to (open|read|repair) WAL|"fatal".*"error":"wal: / { corrupt = 1 }
        !outside && /failed to recover (from snapshot|v3 backend|store from backend)/ { corrupt = 1 }
        !outside && /failed to restore mvcc store/ { corrupt = 1 }
        !outside && /failed to open (database|snapshot backend)|invalid database/ { corrupt = 1 }
        !outside && /failed to find database snapshot/ { corrupt = 1 }
        !outside && /database file .*(is corrupt|is missing|does not match with snapshot)/ { corrupt = 1 }
        /Was the raft log corrupted|state.commit [0-9]+ is out of range|failed to unmarshal mvccpb/ { corrupt = 1 }
        /unmarshal should never fail|read members from backend|unexpected fault address/ { corrupt = 1 }
        /panic: .*(freepages|invalid page|invalid freelist page|invalid meta pages|already freed)/ { corrupt = 1 }
        /panic: .*(cannot free page|above high water mark|bucket header|free (page )?ID: )/ { corrupt = 1 }
        /panic: .*(pgids not sorted|leading element count|unexpected page|assertion failed: Page)/ { corrupt = 1 }
        /panic: .*(zero-length (inode|node) key)/ { corrupt = 1 }
        /found different hash values from remote peer/ { others++ }
        /found data inconsistency with peers/ { if (others >= majority) corrupt = 1; others = 0 }
        corrupt { n["dataCorrupt"]++ }
        corrupt && (/crc mismatch|WAL|"wal: |raft log|state.commit|failed to recover (from snapshot|v3 backend)/ ||
            /failed to find database snapshot|does not match with snapshot/) { n["raftUnusable"]++ }
        { corrupt = outside = 0 }
        /dataDir has been destroyed/ { n["dataDestroyed"]++ }
        /has already been bootstrapped|member count is unequal/ ||
            /tocommit\([0-9]+\) is out of range \[lastIndex\([0-9][0-9]?\)/ { n["startedEmpty"]++ }
        /[Ee]xpected .* to be [^ ]+ got / { n["addressRefused"]++ }
        /private key does not match public key|failed to find any PEM data/ ||
            /failed to find certificate PEM|\.(crt|key): no such file or directory/ ||
            /x509: malformed/ { n["certificateUnusable"]++ }
        /bad certificate|certificate has expired|certificate is valid for .*, not / ||
            /certificate signed by unknown authority/ { n["certificateRejected"]++ }
        /permanently removed from the cluster/ { n["removed"]++ }
        /no space left on device/ { n["diskFull"]++ }
        END { for (name in n) print name "=" n[name] }'
}

if [ -s "$WORK_DIR/containers" ]; then
    read_current_logs || cpr::report logUnreadable yes
    cpr::report log "$(count_log_patterns <"$WORK_DIR/log")"
else
    cpr::report log ''
fi

finish
