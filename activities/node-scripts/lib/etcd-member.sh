# Runs etcdctl in this master's etcd pod.
run_dir=$root/var/lib/etcd-recovery/$CPR_RUN

# If true, data cannot be moved out of the directory by renaming.
data_is_own_mount() { [ -L "$data" ] || mountpoint -q "$data"; }
is_other_file_system() { [ "$(stat -Lc %d "$data")" != "$(stat -Lc %d "$root/var/lib")" ]; }

# The containers of this master's etcd pod, newest first: name, state, ID and restart count, one per line.
etcd_containers() { # NODE
    cri_list 8 containers 'map(select(.labels["io.kubernetes.pod.namespace"] == $namespace and .labels["io.kubernetes.pod.name"] == $pod))
        | sort_by(.createdAt | tonumber) | reverse | .[] | [.metadata.name, .state, .id, .metadata.attempt // 0] | @tsv' --arg namespace "$etcd_namespace" --arg pod "etcd-$1"
}
# Prefers `etcdctl`, which keeps running while `etcd` is crash-looping, and has the same environment and mounts.
etcd_shell() { # the lines of etcd_containers on standard input; prints an ID, or nothing
    awk -F'\t' '$2 == "CONTAINER_RUNNING" && ($1 == "etcdctl" || $1 == "etcd") && !($1 in id) { id[$1] = $3 }
        END { if ("etcdctl" in id) print id["etcdctl"]; else if ("etcd" in id) print id["etcd"] }'
}
refuse_external_etcd() { [ -z "$external_etcd" ] || precondition "etcd is external ($external_etcd), which cpr does not support"; }
find_member() { # NODE: sets shell
    refuse_external_etcd
    etcd_containers "$1" >"$work/containers" || runtime_failed
    shell=$(etcd_shell <"$work/containers")
    [ -n "$shell" ] || end_with unknown 'neither the etcdctl nor the etcd container is running, so the local member cannot be queried'
}
priority=()
in_member() { # SECONDS COMMAND...: etcdctl connects to the local member, or to $endpoints
    local connection=()
    if [ "$platform" = kubeadm ]; then
        [ "$2" != etcdctl ] || connection=("--endpoints=${endpoints:-$etcd_url}" "--cacert=${etcd_flag[trusted-ca-file]}"
            "--cert=${etcd_flag[peer-cert-file]}" "--key=${etcd_flag[peer-key-file]}")
        in_bare_container "$shell" "$1" "$2" "${connection[@]}" "${@:3}"
    else
        # The pod sets ETCDCTL_ENDPOINTS, and etcdctl refuses --endpoints in addition to it.
        in_container "$shell" "$1" env "ETCDCTL_ENDPOINTS=${endpoints:-$etcd_url}" "${priority[@]}" "${@:2}"
    fi
}
# Lowers CPU and I/O priority, so that reading and hashing a whole database does not delay etcd's writes. The container
# needs its own nice, because its processes are not children of this script.
gently() {
    renice -n 19 -p $$ >/dev/null 2>&1 || :
    priority=(sh -c 'if command -v nice >/dev/null; then exec nice -n 19 "$@"; fi; exec "$@"' sh)
    read_gently
}
# For reads that take a second or two.
read_gently() { ionice -c 2 -n 7 -p $$ >/dev/null 2>&1 || :; }

# Creates the run's directory. Fails if it contains the `aborted` marker.
make_run_dir() {
    mkdir -p "${run_dir%/*}" "$run_dir"
    refuse_late
}
# Call before a rollback, so that a delayed script that lost its worker finds the marker and does nothing.
mark_aborted() { # called under the lock
    mkdir -p "${run_dir%/*}" "$run_dir"
    : >"$run_dir/aborted"
    sync "$run_dir/aborted" "$run_dir"
}

# Exactly that many bytes and a newline must follow on descriptor 3.
begin_stream() { printf '@@cpr-stream %s %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$1" >&3; } # BYTES
stream_file() { # FILE
    local bytes
    bytes=$(stat -c %s "$1")
    begin_stream "$bytes"
    head -c "$bytes" "$1" >&3
    printf '\n' >&3
}
