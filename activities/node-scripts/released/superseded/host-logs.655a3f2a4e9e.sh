# For observe-host.sh: the state and recent errors of the static pod containers, the kubelet and the container runtime.

components='etcd kube-apiserver kube-controller-manager kube-scheduler'

# Lists the newest instance of each container. An exited instance is inspected if it is the newest or its successor has
# just started. Init containers, which exited long ago, are not.
list_containers() {
    local ids id log
    cri_list 3 containers 'map({id, state, created: (.createdAt | tonumber / 1e9), name: .metadata.name,
            restarts: (.annotations["io.kubernetes.container.restartCount"] // .metadata.attempt // 0 | tonumber),
            pod: (.labels["io.kubernetes.pod.name"] // ""), namespace: .labels["io.kubernetes.pod.namespace"]}
            | select(.pod | endswith("-" + $node) and (test("^(installer|revision-pruner)-|-guard-") | not)))
        | group_by([.namespace, .pod, .name])[] | sort_by(-.created) | . as $all | .[0]
        | (.name as $name | $components | split(" ") | index($name)) as $main
        | if now - .created < 600 and (.restarts > 0 or .state == "CONTAINER_EXITED") or ($main and .state != "CONTAINER_RUNNING")
            then .exited = ($all | map(select(.state == "CONTAINER_EXITED"))[0].id) else . end' \
        --arg node "$node" --arg components "$components" >"$work/containers" 2>"$work/containers.error" || { rm "$work/containers"; return; }
    text_of "$work/containers"
    ids=''
    while [[ $text =~ \"exited\":\"([A-Za-z0-9-]+)\"(.*) ]]; do ids+=" ${BASH_REMATCH[1]}" text=${BASH_REMATCH[2]}; done
    for id in $ids; do
        {
            cri 2 inspect "$id" | jq -c '.status | {id, exitCode, reason, message, finishedAt, logPath}' >"$work/exit.$id" || exit 0
            log=$(jq -r .logPath "$work/exit.$id")
            tail -n 300 "$root$log" | cut -c 1-4000 | tail -c 131072 >"$work/last.$id"
        } 2>/dev/null &
    done
    wait
}
say_containers() {
    local file number=0
    [ -e "$work/containers" ] || return 0
    say_file containers "$work/containers"
    for file in "$work"/exit.*; do
        [ -s "$file" ] || continue
        say_file "exit.$number" "$file"
        if [ -e "$work/last.${file##*.}" ]; then say_file "exit.$number.log" "$work/last.${file##*.}"; fi
        number=$((number + 1))
    done
}

# Reads the log files directly, which also works while the container runtime is down.
container_errors() {
    local name file newest files=()
    for name in $components; do
        newest=''
        for file in "$root"/var/log/pods/*"$name-$node"_*/"$name"/*.log; do
            if [ -f "$file" ] && { [ -z "$newest" ] || [ "$file" -nt "$newest" ]; }; then newest=$file; fi
        done
        [ -z "$newest" ] || files+=("$newest")
    done
    [ ${#files[@]} != 0 ] || return 0
    { tail -vc 524288 -- "${files[@]}" || :; } | awk '
        function flush(i) { for (i = (n > 400 ? n - 400 : 0); i < n; i++) print kept[i % 400]; n = 0 }
        /^==> / { flush(); print; next }
        $4 ~ /^([WEF][0-9]|[{]"level":"[wefp])/ { kept[n++ % 400] = substr($0, 1, 1500) }
        END { flush() }'
}

recent_journal() {
    { timeout 3 journalctl -u kubelet -u "$runtime" --since '2 minutes ago' -o short-unix -q --no-pager 2>/dev/null || :; } |
        awk '$4 ~ /^[WEF][0-9]/ || / level=[wefp]/ { kept[n++ % 400] = substr($0, 1, 1500) }
            END { for (i = (n > 400 ? n - 400 : 0); i < n; i++) print kept[i % 400] }'
}

# Adds the end of the unit's journal if the unit is down or was restarted by systemd.
say_unit() { # KEY UNIT PROPERTIES
    say "$1" "$3"
    [[ $3 != *SubState=running* || $3 != *NRestarts=0* ]] || return 0
    say "$1.journal" "$({ timeout 3 journalctl -u "$2" -n 400 -o short-unix -q --no-pager 2>/dev/null || :; } | cut -c 1-1500)"
}
