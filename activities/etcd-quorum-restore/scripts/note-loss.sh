# note-loss.sh NODE SINCE: lists changes since SINCE that the restored data may lack: writes in this master's audit
# logs, and pods that its kubelet started. Names and times only. The full list stays in the run's directory.
# uses: etcd-member api-server

NODE=$1
since=$2
cpr::expect_node "$NODE"
cpr::lock
etcd::make_run_dir
list=$RUN_DIR/changes.txt
read -r -d '' writes <<'JQ' || :
fromjson? | select(.stageTimestamp[:19] >= $since[:19] and (.responseStatus.code // 500) < 300
    and (.requestURI | contains("dryRun=") | not))
| .objectRef as $of | select(($of.resource // "events") | test("^(events|leases)$|reviews$") | not)
| select(($of.subresource // "") | test("^(status|token|exec|attach|portforward|proxy)$") | not)
| [.stageTimestamp[:19] + "Z", .verb, ([$of.resource, $of.namespace // empty, $of.name // "*"] | join("/")),
    .user.username] | @tsv
JQ
whole=yes
mapfile -t logs < <(platform::audit_logs)
if [ ! -e "${logs[0]:-}" ]; then
    whole=no
fi
# The API is down while this runs, so it is limited to 30 s and reads the newest logs first.
for log in "${logs[@]}"; do
    api_server::with_rotated_logs "$log"
done | { xargs -r -I{} find {} -newermt "$since" 2>/dev/null || :; } | xargs -r ls -t |
    { xargs -r grep -ahE '"verb":"(create|update|patch|delete|deletecollection)"' || :; } |
    timeout 30 jq -Rr --arg since "$since" "$writes" >"$list" || whole=no
container::list 8 pods '.[] | select(.annotations["kubernetes.io/config.source"] == "api")
    | (.createdAt | tonumber / 1e9 | floor | todate) as $at | select($at[:19] >= $since[:19])
    | [$at, "start", "pods/\(.metadata.namespace)/\(.metadata.name)", "its kubelet"] | @tsv' --arg since "$since" \
    >>"$list" || whole=no
sort -r -o "$list" "$list"
# Each API server keeps only ten rotated logs. The list is complete from the latest of their first entries.
cpr::report logsFrom "$(for log in "${logs[@]}"; do
    api_server::with_rotated_logs "$log" | { xargs -r grep -ahom1 '"stageTimestamp":"[^"]*' 2>/dev/null || :; } |
        sort | awk -F'"' 'NR == 1 { print $4 }'
done | sort | tail -n1)"
cpr::report whole $whole
cpr::report changes "$(awk -F'\t' 'NF == 4 && !seen[$3]++ && ++n <= 5000' "$list")"
cpr::finish ok
