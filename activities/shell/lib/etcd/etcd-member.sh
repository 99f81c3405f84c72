# Runs etcdctl in this master's etcd pod.
# uses: container

# The ID of the container in which etcdctl runs.
ETCD_CONTAINER=''
# Set for one call to make etcdctl connect to other members.
ETCD_ENDPOINTS=''
# A command prefix that lowers the priority inside the container.
PRIORITY_WRAPPER=()
# etcd recoveries keep their files apart from the kubelet's.
RUN_DIR=$ROOT/var/lib/etcd-recovery/$CPR_RUN

# Succeeds if data cannot be moved out of the directory by renaming.
etcd::data_is_own_mount() {
    [ -L "$ETCD_DATA_DIR" ] || mountpoint -q "$ETCD_DATA_DIR"
}

# Succeeds if the data is not on the file system of /var/lib.
etcd::data_is_on_other_disk() {
    [ "$(stat -Lc %d "$ETCD_DATA_DIR")" != "$(stat -Lc %d "$ROOT/var/lib")" ]
}

# Prints the containers of this master's etcd pod, newest first: name, state, ID and restart count, one per line.
# Arguments: NODE
etcd::list_containers() {
    container::list 8 containers \
        'map(select(.labels["io.kubernetes.pod.namespace"] == $namespace and .labels["io.kubernetes.pod.name"] == $pod))
        | sort_by(.createdAt | tonumber) | reverse | .[]
        | [.metadata.name, .state, .id, .metadata.attempt // 0] | @tsv' \
        --arg namespace "$ETCD_NAMESPACE" --arg pod "etcd-$1"
}

# Reads the output of etcd::list_containers, and prints an ID or nothing.
# Prefers `etcdctl`, which keeps running while `etcd` is crash-looping, and has the same environment and mounts.
etcd::choose_container() {
    awk -F'\t' '$2 == "CONTAINER_RUNNING" && ($1 == "etcdctl" || $1 == "etcd") && !($1 in id) { id[$1] = $3 }
        END { if ("etcdctl" in id) print id["etcdctl"]; else if ("etcd" in id) print id["etcd"] }'
}

# Refuses if etcd does not run in a static pod.
etcd::refuse_external() {
    if etcd_unit::is_used; then
        cpr::refuse 'etcd runs under systemd, so cpr does not change it'
    elif [ -n "$EXTERNAL_ETCD" ]; then
        cpr::refuse "etcd is external ($EXTERNAL_ETCD), which cpr does not support"
    fi
}

# Sets ETCD_CONTAINER, or exits. Leaves the list in $WORK_DIR/containers.
# Arguments: NODE
etcd::find_container() {
    etcd::refuse_external
    etcd::list_containers "$1" >"$WORK_DIR/containers" || container::abort_unresponsive
    ETCD_CONTAINER=$(etcd::choose_container <"$WORK_DIR/containers")
    if [ -z "$ETCD_CONTAINER" ]; then
        cpr::abort unknown \
            'neither the etcdctl nor the etcd container is running, so the local member cannot be queried'
    fi
}

# Lowers CPU and I/O priority, so that reading and hashing a whole database does not delay etcd's writes. The container
# needs its own nice, because its processes are not children of this script.
etcd::lower_priority() {
    renice -n 19 -p $$ >/dev/null 2>&1 || :
    PRIORITY_WRAPPER=(sh -c 'if command -v nice >/dev/null; then exec nice -n 19 "$@"; fi; exec "$@"' sh)
    etcd::lower_io_priority
}

# For reads that take a second or two.
etcd::lower_io_priority() {
    ionice -c 2 -n 7 -p $$ >/dev/null 2>&1 || :
}

# Creates the run's directory. Fails if it contains the `aborted` marker.
etcd::make_run_dir() {
    mkdir -p "${RUN_DIR%/*}" "$RUN_DIR"
    cpr::refuse_if_aborted
}

# Call before a rollback, so that a delayed script that lost its worker finds the marker and does nothing.
# Needs the lock.
etcd::mark_run_aborted() {
    mkdir -p "${RUN_DIR%/*}" "$RUN_DIR"
    : >"$RUN_DIR/aborted"
    sync "$RUN_DIR/aborted" "$RUN_DIR"
}

# Announces binary output to the worker.
# Exactly that many bytes and a newline must follow on descriptor 3.
# Arguments: BYTES
stream::begin() {
    printf '@@cpr-stream %s %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$1" >&3
}

# Sends a file to the worker.
# Arguments: FILE
stream::send_file() {
    local bytes
    bytes=$(stat -c %s "$1")
    stream::begin "$bytes"
    head -c "$bytes" "$1" >&3
    printf '\n' >&3
}
