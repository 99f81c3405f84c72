# probe-controller.sh NODE: creates an empty ConfigMap whose owner does not exist. The garbage collector deletes it only
# if its watches work.
# uses: own-api
node=$1
expect_node "$node"
open_api
maps=/api/v1/namespaces/kube-system/configmaps name=cpr-probe-$CPR_NONCE
status_of() { ask_api "$@" -o /dev/null -w '%{http_code}' || :; }
probe=$(jq -n --arg name "$name" '{metadata: {name: $name, ownerReferences:
    [{apiVersion: "v1", kind: "ConfigMap", name: "cpr-probe-owner", uid: "00000000-0000-4000-8000-000000000000"}]}}')
status=$(status_of $maps -H 'Content-Type: application/json' -d "$probe")
[ "$status" = 201 ] || end_with unknown "the local API server did not create the test ConfigMap: HTTP $status"
until=$((SECONDS + 15))
while [ "$SECONDS" -lt "$until" ]; do
    if [ "$(status_of "$maps/$name")" = 404 ]; then say collected yes; end ok; fi
    sleep 0.5
done
status_of "$maps/$name" -X DELETE >/dev/null
say collected no
end ok
