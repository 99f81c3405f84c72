# note-loss.sh NODE SINCE: lists changes since SINCE that the restored data may lack: writes in this master's audit
# logs, and pods that its kubelet started. Names and times only. The full list stays in the run's directory.
# uses: container etcd-member api-server
node=$1 since=$2
expect_node "$node"
lock
make_run_dir
list=$run_dir/changes.txt
read -r -d '' writes <<'JQ' || :
fromjson? | select(.stageTimestamp[:19] >= $since[:19] and (.responseStatus.code // 500) < 300 and (.requestURI | contains("dryRun=") | not))
| .objectRef as $of | select(($of.resource // "events") | test("^(events|leases)$|reviews$") | not)
| select(($of.subresource // "") | test("^(status|token|exec|attach|portforward|proxy)$") | not)
| [.stageTimestamp[:19] + "Z", .verb, ([$of.resource, $of.namespace // empty, $of.name // "*"] | join("/")), .user.username] | @tsv
JQ
whole=yes
mapfile -t logs < <(audit_logs)
[ -e "${logs[0]:-}" ] || whole=no
# The API is down while this runs, so it is limited to 30 s and reads the newest logs first.
for log in "${logs[@]}"; do with_rotated "$log"; done | { xargs -r -I{} find {} -newermt "$since" 2>/dev/null || :; } | xargs -r ls -t |
    { xargs -r grep -ahE '"verb":"(create|update|patch|delete|deletecollection)"' || :; } |
    timeout 30 jq -Rr --arg since "$since" "$writes" >"$list" || whole=no
cri_list 8 pods '.[] | select(.annotations["kubernetes.io/config.source"] == "api")
    | (.createdAt | tonumber / 1e9 | floor | todate) as $at | select($at[:19] >= $since[:19])
    | [$at, "start", "pods/\(.metadata.namespace)/\(.metadata.name)", "its kubelet"] | @tsv' --arg since "$since" >>"$list" || whole=no
sort -r -o "$list" "$list"
# Each API server keeps only ten rotated logs. The list is complete from the latest of their first entries.
say logsFrom "$(for log in "${logs[@]}"; do
    with_rotated "$log" | { xargs -r grep -ahom1 '"stageTimestamp":"[^"]*' 2>/dev/null || :; } | sort | awk -F'"' 'NR == 1 { print $4 }'
done | sort | tail -n1)"
say whole $whole
say changes "$(awk -F'\t' 'NF == 4 && !seen[$3]++ && ++n <= 5000' "$list")"
end ok
