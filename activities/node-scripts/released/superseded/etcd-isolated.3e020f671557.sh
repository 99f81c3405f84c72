# Runs a temporary etcd on a data directory under $place, which the tools see as $inside. It has no certificates
# and listens on Unix sockets that only root can reach, so it cannot contact an old member. It stops when $place/running
# is removed, which also happens when this script exits or the next attempt starts.
read -r -d '' isolated_etcd <<'SH' || :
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
isolated_etcdctl() { # SECONDS ARGUMENT...
    in_tools "$(($1 + 5))" sh -c 'cd "$0" && exec env -i PATH="$PATH" etcdctl "$@"' "$inside" \
        --endpoints unix://client:0 --command-timeout "$1s" "${@:2}"
}
start_isolated() { # WHAT DIRECTORY [ETCD FLAG...]
    : >"$place/running"
    (exec 3>&- 4>&- 9>&-; in_tools 1500 sh -c "$isolated_etcd" sh "$inside" --data-dir "${@:2}") 2>"$work/isolated" &
    isolated=$!
    # This request goes through the Raft log, so all earlier entries are applied. Unlike a read, it works under the
    # CORRUPT alarm.
    until isolated_etcdctl 2 alarm list >/dev/null 2>&1; do
        kill -0 "$isolated" 2>/dev/null || fail "etcd failed to start on $1: $(last_error "$work/isolated")"
        sleep 0.5
    done
}
ask_isolated() { # SECONDS ARGUMENT...: writes the response to $work/answer
    isolated_etcdctl "$@" >"$work/answer" || fail "etcdctl $2 failed on the temporary etcd: $(last_error)"
}
stop_isolated() {
    rm "$place/running"
    wait "$isolated" || end_with unknown "the temporary etcd did not stop: $(last_error "$work/isolated")"
}
