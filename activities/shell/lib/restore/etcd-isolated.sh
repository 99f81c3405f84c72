# Runs a temporary etcd on a data directory under $SCRATCH_DIR, which the tools see as $SCRATCH_DIR_FOR_TOOLS. It has no
# certificates and listens on Unix sockets that only root can reach, so it cannot contact an old member. It stops when
# $SCRATCH_DIR/running is removed, which also happens when this script exits or the next attempt starts.
# uses: etcd-tools

# The background job, and the program with which it supervises etcd.
declare ISOLATED_ETCD_PID ISOLATED_ETCD_SH

read -r -d '' ISOLATED_ETCD_SH <<'SH' || :
cd "$1" || exit
shift
env -i PATH="$PATH" etcd "$@" --quota-backend-bytes 68719476736 --listen-peer-urls unix://peer:0 \
    --listen-client-urls unix://client:0 --advertise-client-urls unix://client:0 >log 2>&1 &
trap 'rm -f running' TERM
while [ -e running ] && kill -0 $! 2>/dev/null; do sleep 0.2; done
kill $! 2>/dev/null
wait
[ ! -e running ] || { cat log >&2; exit 1; }
SH

# Runs etcdctl against the temporary etcd.
# Arguments: SECONDS ARGUMENT...
isolated_etcd::etcdctl() {
    platform::run_etcd_tool "$(($1 + 5))" sh -c 'cd "$0" && exec env -i PATH="$PATH" etcdctl "$@"' \
        "$SCRATCH_DIR_FOR_TOOLS" --endpoints unix://client:0 --command-timeout "$1s" "${@:2}"
}

# Starts etcd, and waits until it has applied its log.
# Arguments: DESCRIPTION DIRECTORY [ETCD_FLAG...]
isolated_etcd::start() {
    : >"$SCRATCH_DIR/running"
    (
        exec 3>&- 4>&- 9>&-
        platform::run_etcd_tool 1500 sh -c "$ISOLATED_ETCD_SH" sh "$SCRATCH_DIR_FOR_TOOLS" --data-dir "${@:2}"
    ) 2>"$WORK_DIR/isolated" &
    ISOLATED_ETCD_PID=$!
    # This request goes through the Raft log, so all earlier entries are applied. Unlike a read, it works under the
    # CORRUPT alarm.
    until isolated_etcd::etcdctl 2 alarm list >/dev/null 2>&1; do
        kill -0 "$ISOLATED_ETCD_PID" 2>/dev/null ||
            cpr::fail "etcd failed to start on $1: $(cpr::last_error "$WORK_DIR/isolated")"
        sleep 0.5
    done
}

# Writes the response to $WORK_DIR/answer.
# Arguments: SECONDS ARGUMENT...
isolated_etcd::query() {
    isolated_etcd::etcdctl "$@" >"$WORK_DIR/answer" ||
        cpr::fail "etcdctl $2 failed on the temporary etcd: $(cpr::last_error)"
}

# Stops etcd, and waits for it to exit.
isolated_etcd::stop() {
    rm "$SCRATCH_DIR/running"
    wait "$ISOLATED_ETCD_PID" ||
        cpr::abort unknown "the temporary etcd did not stop: $(cpr::last_error "$WORK_DIR/isolated")"
}
