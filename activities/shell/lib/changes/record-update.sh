# Updates the last known good configuration. The node decides, because a health check makes only one round trip.
# uses: record-store host-probes

# How long a process must run before its files replace recorded ones. kubeadm's startup probes allow four minutes.
PROVEN_SECONDS=300
# systemd creates these at boot, at each daemon-reload, and at each start of a unit. Its properties only have seconds.
BOOT_MARKER=/run/systemd/inaccessible
RELOAD_MARKER=/run/systemd/generator
START_MARKER=/run/systemd/units/invocation:
# The time of this update in seconds.
declare RECORD_TIME
# Exists if the next check must look again, even if no process has restarted.
RETRY_MARKER=$WORK_DIR/record-again

# Updates the record if this master is healthy. A failure does not fail the health check.
# Only a restart can make a file good, so this starts no process unless there was one.
# Arguments: RUNTIME_UNIT RUNTIME_PROPERTIES
record::update() {
    local processes
    record::is_healthy "$2" || return 0
    file::read "$WORK_DIR/containers"
    processes=$KUBELET_PROPERTIES$2$FILE_TEXT
    if record::is_current "$processes"; then
        return 0
    fi
    # In the background, because errexit does not apply within a condition.
    record::write "$1" "$processes" 2>"$WORK_DIR/record-errors" &
    if ! wait $!; then
        cpr::last_error "$WORK_DIR/record-errors" >"$STATE_DIR/record-error" || :
    fi
}

# Succeeds if the units run, the probes passed, and no recovery has temporary files in place.
# Arguments: RUNTIME_PROPERTIES
record::is_healthy() {
    local renewed now
    [[ $KUBELET_PROPERTIES == *SubState=running* && $1 == *SubState=running* ]] || return 1
    [ -s "$WORK_DIR/containers" ] || return 1
    # See lock-master.sh. The lock of a killed worker must not end recording for good.
    if [ -e "$STATE_DIR/cluster-lock" ]; then
        read -r _ _ renewed _ <"$STATE_DIR/cluster-lock"
        IFS=. read -r now _ </proc/uptime
        [[ ${renewed:-} =~ ^[0-9]+$ ]] && ((now - renewed > 86400)) || return 1
    fi
    ! probes::has_result '^(readyz|controller|scheduler)\.code=[05]'
}

# Succeeds if the last update saw the same processes, and neither the record nor a manifest was written since.
# Arguments: PROCESSES
record::is_current() {
    local file seen=$STATE_DIR/recorded-processes
    [[ -e $seen && -d $ROOT$RECORD_DIR ]] || return 1
    for file in "$ROOT$RECORD_DIR"{,/*,/files/*} "$MANIFEST_DIR"{,/*}; do
        [ ! "$file" -nt "$seen" ] || return 1
    done
    file::read "$seen"
    [ "$FILE_TEXT" = "$1" ]
}

# Writes a generation, unless a concurrent check is doing so.
# Arguments: RUNTIME_UNIT PROCESSES
record::write() {
    local key paths=() program start
    exec 8>"$STATE_DIR/record-lock"
    flock -n 8 || return 0
    rm -f "$STATE_DIR"/{recorded-processes,record-error}
    mkdir -p "$ROOT$RECORD_DIR"
    record::has_safe_directory || record::fail "$RECORD_DIR is not a private directory"
    record::prune
    trap record::prune EXIT
    RECORD_TIME=$(exec date +%s)
    record::load
    tracked::find_all "$1"
    [ -z "$TRACKING_ERROR" ] || record::fail "$TRACKING_ERROR"
    for key in "${!TRACKED_ROLES[@]}" "${!RECORDED_ROLES[@]}"; do
        key=${key#* }
        while [ -n "$key" ]; do
            paths+=("$key")
            [ ! -e "$ROOT$key" ] || break
            key=${key%/*}
        done
    done
    tracked::measure "${paths[@]}" "${MANIFEST_DIR#"$ROOT"}" "$BOOT_MARKER" "$RELOAD_MARKER" \
        "$START_MARKER"{kubelet,"$1"}.service
    {
        tracked::print_machine
        for program in kubelet runtime $COMPONENTS other; do
            start=$(record::start_of "$program" "$1")
            record::print_program "$program" "${start:-0}"
        done
    } | sort >"$WORK_DIR/generation"
    record::store "$WORK_DIR/generation" "$RECORD_TIME"
    trap - EXIT
    record::prune
    [ -e "$RETRY_MARKER" ] || printf %s "$2" >"$STATE_DIR/recorded-processes"
}

# Prints when the program's process started, in microseconds, or nothing unless it is known to work.
# Arguments: PROGRAM RUNTIME_UNIT
record::start_of() {
    local key latest=1
    case $1 in
    kubelet | runtime)
        if probes::is_node_ready; then
            echo "${FILE_TIMES[$START_MARKER${1/runtime/$2}.service]:-}"
        elif probes::requested_node; then
            : >"$RETRY_MARKER"
        fi
        ;;
    # These pods are not observed, but the kubelet applies their manifests at once.
    other)
        for key in "other ${MANIFEST_DIR#"$ROOT"}" "${!TRACKED_ROLES[@]}"; do
            if [[ $key == other\ * ]] && [ "${FILE_TIMES[${key#* }]:-0}" -gt "$latest" ]; then
                latest=${FILE_TIMES[${key#* }]}
            fi
        done
        echo $((latest + 1))
        ;;
    *)
        jq -r --arg name "$1" --arg pod "$1-$NODE" 'select(.name == $name and .state == "CONTAINER_RUNNING"
            and (.pod | ltrimstr("openshift-")) == $pod) | .created' "$WORK_DIR/containers" |
            awk 'END { if (NR == 1) printf "%.0f\n", $1 * 1e6 }'
        ;;
    esac
}

# Prints a program's lines: new ones if a new process has proven its files, and otherwise the recorded ones.
# Arguments: PROGRAM START
record::print_program() {
    local line recorded='' proven since=$2 directory=${FILE_TIMES[${MANIFEST_DIR#"$ROOT"}]:-0}
    for line in "${RECORD_LINES[@]}"; do
        if [[ ${line#* } == "$1 "* ]]; then
            recorded+=$line$'\n'
        fi
    done
    # A pod may still run from a second manifest that was just removed.
    if [[ -z ${UNIT_BINARIES[$1]:-} ]] && ((directory > since)); then
        since=$directory
    fi
    if [[ $2 == 0 || $recorded == *"started $1 $2"$'\n'* ]]; then
        printf %s "$recorded"
    elif [ -n "$recorded" ] && ((RECORD_TIME - since / 1000000 < PROVEN_SECONDS)); then
        : >"$RETRY_MARKER"
        printf %s "$recorded"
    elif proven=$(record::print_files "$1" "$2" "$recorded"); then
        echo "started $1 $2${proven:+$'\n'}$proven"
        # The installed binary may be newer than the running one.
        if [ -n "${UNIT_PIDS[$1]:-}" ]; then
            tracked::print_version "$1" "$ROOT/proc/${UNIT_PIDS[$1]}/exe" --version
        fi
    else
        printf %s "$recorded"
    fi
}

# Prints the lines of a program's files. Fails if an edit is pending, so that the record is a set that ran together.
# Credentials are renewed while a process runs, so a pending one holds back only itself.
# Arguments: PROGRAM START RECORDED_LINES
record::print_files() {
    local key path role state before definitions=0
    for key in "${!RECORDED_ROLES[@]}"; do
        if [[ $key == "$1 "* && -z ${TRACKED_ROLES[$key]:-} ]]; then
            record::started_with "$2" "${RECORDED_ROLES[$key]}" "${key#* }" || return 1
        fi
    done
    for key in "${!TRACKED_ROLES[@]}"; do
        [[ $key == "$1 "* ]] || continue
        path=${key#* }
        role=${TRACKED_ROLES[$key]}
        state=${FILE_STATES[$path]}
        before=${RECORDED_STATES[$key]:-}
        # It is unknown which of two manifests the kubelet runs.
        if [[ $role == manifest && $1 != other ]] && ((++definitions > 1)); then
            return 1
        fi
        if [ "$state" != "$before" ] && ! record::started_with "$2" "$role" "$path"; then
            [ "$role" != manifest ] || return 1
            [[ -z $3 || $before == unknown ]] || tracked::is_secret "$role" || return 1
            state=${before:-unknown}
        fi
        echo "file $1 $role $state $path"
    done
    [[ $definitions == 1 || " $COMPONENTS " != *" $1 "* ]]
}

# Succeeds if a file was already in its current state when the process started. A missing file has its directory's time.
# Arguments: START ROLE PATH
record::started_with() {
    local read_at=$1 path=$3
    # A unit starts with what systemd loaded before. After a later reload, only the load at boot is certain.
    if [ "$2" = unit ]; then
        read_at=${FILE_TIMES[$RELOAD_MARKER]:-$1}
        if ((read_at >= $1)); then
            read_at=${FILE_TIMES[$BOOT_MARKER]:-0}
        fi
    fi
    while [[ $path == /*/* && ${FILE_STATES[$path]:-} == missing ]]; do
        path=${path%/*}
    done
    [ "${FILE_TIMES[$path]:-$read_at}" -lt "$read_at" ]
}
