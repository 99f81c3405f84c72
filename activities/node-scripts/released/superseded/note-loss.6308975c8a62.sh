# note-loss.sh NODE SINCE: what this master tells of changes since that time, which the restored data may lack: writes in the audit log of
# its API server, and pods that its kubelet has started. Names and times, no content. The whole list stays in the directory of this run.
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
[ -e "$root/var/log/kube-apiserver/audit.log" ] || whole=no
# The API is down meanwhile, so there is half a minute for it, the newest logs first.
{ find "$root"/var/log/{kube,openshift,oauth}-apiserver -name 'audit*.log' -newermt "$since" 2>/dev/null || :; } | xargs -r ls -t |
    { xargs -r grep -ahE '"verb":"(create|update|patch|delete|deletecollection)"' || :; } |
    timeout 30 jq -Rr --arg since "$since" "$writes" >"$list" || whole=no
timeout 8 crictl pods -o json | jq -r --arg since "$since" '.items[] | select(.annotations["kubernetes.io/config.source"] == "api")
    | (.createdAt | tonumber / 1e9 | floor | todate) as $at | select($at[:19] >= $since[:19])
    | [$at, "start", "pods/\(.metadata.namespace)/\(.metadata.name)", "its kubelet"] | @tsv' >>"$list" || whole=no
sort -r -o "$list" "$list"
say whole $whole
say changes "$(awk -F'\t' 'NF == 4 && !seen[$3]++ && ++n <= 5000' "$list")"
end ok
