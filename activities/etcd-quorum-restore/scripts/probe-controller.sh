# probe-controller.sh NODE: creates an empty ConfigMap whose owner does not exist. The garbage collector deletes it only
# if its watches work.
# uses: admin-api

NODE=$1
cpr::expect_node "$NODE"
admin_api::connect
maps=/api/v1/namespaces/kube-system/configmaps
name=cpr-probe-$CPR_NONCE

# Prints the HTTP status of a request.
# Arguments: PATH [CURL_ARGUMENT...]
request_status() {
    admin_api::request "$@" -o /dev/null -w '%{http_code}' || :
}

probe=$(jq -n --arg name "$name" '{metadata: {name: $name, ownerReferences:
    [{apiVersion: "v1", kind: "ConfigMap", name: "cpr-probe-owner", uid: "00000000-0000-4000-8000-000000000000"}]}}')
status=$(request_status $maps -H 'Content-Type: application/json' -d "$probe")
[ "$status" = 201 ] || cpr::abort unknown "the local API server did not create the test ConfigMap: HTTP $status"
deadline=$((SECONDS + 15 * TIMEOUT_FACTOR))
while [ "$SECONDS" -lt "$deadline" ]; do
    if [ "$(request_status "$maps/$name")" = 404 ]; then
        cpr::report collected yes
        cpr::finish ok
    fi
    sleep 0.5
done
request_status "$maps/$name" -X DELETE >/dev/null
cpr::report collected no
cpr::finish ok
