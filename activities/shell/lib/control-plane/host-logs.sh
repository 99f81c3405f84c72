# For observe-host.sh: the state and recent errors of the static pod containers, the kubelet and the container runtime.
# uses: container http

# The static pods of the control plane.
COMPONENTS='etcd kube-apiserver kube-controller-manager kube-scheduler'

# Filters container logs, so that each record is a whole line. The runtime tags a record with P if the line continues in
# the next record of its stream. CRI-O does so whenever a program writes in pieces, as Go does with a panic.
host::join_log_records() {
    awk 'function flush(stream) { for (stream in line) print line[stream]; split("", line) }
        /^==> / { flush() }
        $2 !~ /^std(out|err)$/ || ($3 != "P" && !($2 in line)) { print; next }
        !($2 in line) { line[$2] = $1 " " $2 " F " }
        length(line[$2]) < 4000 { line[$2] = line[$2] substr($0, length($1 $2 $3) + 4) }
        $3 != "P" { print line[$2]; delete line[$2] }
        END { flush() }'
}

# Arguments: CONTAINER_LOG
host::print_log_end() {
    tail -n 3000 -- "$1" | host::join_log_records | tail -n 300 | cut -c 1-4000 | tail -c 131072
}

# Reads the state of the containers, and why they exited.
# The kubelet deletes an exited instance and its log when the next one exits, which may happen between the two reads.
# That next instance then stays for the ten seconds or more of the back-off, so one more attempt is enough.
host::read_containers() {
    for _ in 1 2; do
        if ! host::list_containers || host::inspect_exits; then
            return 0
        fi
    done
}

# Lists the newest instance of each container. An exited instance is marked for inspection if it is the newest or its
# successor has just started. Init containers, which exited long ago, are not.
host::list_containers() {
    container::list 3 containers 'map({id, state, created: (.createdAt | tonumber / 1e9), name: .metadata.name,
            restarts: (.annotations["io.kubernetes.container.restartCount"] // .metadata.attempt // 0 | tonumber),
            pod: (.labels["io.kubernetes.pod.name"] // ""), namespace: .labels["io.kubernetes.pod.namespace"]}
            | select(.pod | endswith("-" + $node) and (test("^(installer|revision-pruner)-|-guard-") | not)))
        | group_by([.namespace, .pod, .name])[] | sort_by(-.created) | . as $all | .[0]
        | (.name as $name | $components | split(" ") | index($name)) as $main
        | if now - .created < 600 and (.restarts > 0 or .state == "CONTAINER_EXITED")
            or ($main and .state != "CONTAINER_RUNNING")
            then .exited = ($all | map(select(.state == "CONTAINER_EXITED"))[0].id) else . end' \
        --arg node "$NODE" --arg components "$COMPONENTS" >"$WORK_DIR/containers" 2>"$WORK_DIR/containers.error" || {
        rm "$WORK_DIR/containers"
        return 1
    }
}

# Inspects the exited instances that host::list_containers marked. Fails if one of them or its log could not be read.
host::inspect_exits() {
    local pid pids=() code=0
    file::read "$WORK_DIR/containers"
    while [[ $FILE_TEXT =~ \"exited\":\"([A-Za-z0-9-]+)\"(.*) ]]; do
        FILE_TEXT=${BASH_REMATCH[2]}
        host::inspect_exit "${BASH_REMATCH[1]}" 2>/dev/null &
        pids+=($!)
    done
    for pid in "${pids[@]}"; do
        wait "$pid" || code=1
    done
    return "$code"
}

# Arguments: CONTAINER_ID
host::inspect_exit() {
    local log
    container::crictl 2 inspect "$1" |
        jq -c '.status | {id, exitCode, reason, message, finishedAt, logPath}' >"$WORK_DIR/exit.$1" || return
    log=$(jq -r .logPath "$WORK_DIR/exit.$1")
    host::print_log_end "$ROOT$log" >"$WORK_DIR/last.$1"
}

# Reports what host::read_containers found.
host::report_containers() {
    local file number=0
    if [ ! -e "$WORK_DIR/containers" ]; then
        host::report_log_ends
        return 0
    fi
    cpr::report_file containers "$WORK_DIR/containers"
    for file in "$WORK_DIR"/exit.*; do
        [ -s "$file" ] || continue
        cpr::report_file "exit.$number" "$file"
        if [ -e "$WORK_DIR/last.${file##*.}" ]; then
            cpr::report_file "exit.$number.log" "$WORK_DIR/last.${file##*.}"
        fi
        number=$((number + 1))
    done
}

# Sets VARIABLE to the newest log file of a component, or to empty.
# Arguments: VARIABLE COMPONENT
host::find_newest_log() {
    local file found=''
    for file in "$ROOT"/var/log/pods/*"$2-$NODE"_*/"$2"/*.log; do
        if [ -f "$file" ] && { [ -z "$found" ] || [ "$file" -nt "$found" ]; }; then
            found=$file
        fi
    done
    printf -v "$1" %s "$found"
}

# Reports the end of each component's log, which shows a crash even if the containers cannot be listed.
host::report_log_ends() {
    local name newest
    for name in $COMPONENTS; do
        host::find_newest_log newest "$name"
        if [ -n "$newest" ]; then
            cpr::report "logEnd.${name//-/}" "$(host::print_log_end "$newest")"
        fi
    done
}

# Prints each component's recent warnings and errors.
# Reads the log files directly, which also works while the container runtime is down.
host::container_errors() {
    local name newest files=()
    for name in $COMPONENTS; do
        host::find_newest_log newest "$name"
        if [ -n "$newest" ]; then
            files+=("$newest")
        fi
    done
    if [ ${#files[@]} = 0 ]; then
        return 0
    fi
    { tail -vc 524288 -- "${files[@]}" || : >"$WORK_DIR/unread-logs"; } | host::join_log_records | awk '
        function flush(i) { for (i = (n > 400 ? n - 400 : 0); i < n; i++) print kept[i % 400]; n = 0 }
        /^==> / { flush(); print; next }
        $4 ~ /^([WEF][0-9]|[{]"level":"[wefp])/ || (more > 0 && /^[^ ]+ [a-z]+ [FP] (\t| >)/) {
            kept[n++ % 400] = substr($0, 1, 1500)
            more = /=<$/ ? 20 : more - 1
            next
        }
        { more = 0 }
        END { flush() }'
}

# Prints the warnings and errors of the kubelet and the runtime in the last two minutes.
# klog writes a value of several lines between < and >, and the journal has an entry for each line.
# Only its first lines are kept, and the closing one, which names the pod.
# Arguments: RUNTIME_UNIT
host::recent_journal() {
    { timeout 3 journalctl -u kubelet -u "$1" --since '2 minutes ago' -o short-unix -q --no-pager 2>/dev/null ||
        : >"$WORK_DIR/unread-logs"; } |
        awk 'more > 0 && /^[^ ]+ [^ ]+ kube[^ ]+: (\t|  )/ {
                if (more++ <= 4) kept[n++ % 400] = substr($0, 1, 1500)
                next
            }
            $4 ~ /^[WEF][0-9]/ || / level=[wefp]/ || (more > 0 && /^[^ ]+ [^ ]+ kube[^ ]+:  >/) {
                kept[n++ % 400] = substr($0, 1, 1500)
                if ($3 ~ /^kube/) more = /=<$/
                next
            }
            $3 ~ /^kube/ { more = 0 }
            END { for (i = (n > 400 ? n - 400 : 0); i < n; i++) print kept[i % 400] }'
}

# Reports a unit's properties.
# Adds the end of the unit's journal if the unit is down or was restarted by systemd.
# Arguments: KEY UNIT PROPERTIES
host::report_unit() {
    cpr::report "$1" "$3"
    if [[ $3 == *SubState=running* && $3 == *NRestarts=0* ]]; then
        return 0
    fi
    cpr::report "$1.journal" \
        "$({ timeout 3 journalctl -u "$2" -n 400 -o short-unix -q --no-pager 2>/dev/null || :; } | cut -c 1-1500)"
}
