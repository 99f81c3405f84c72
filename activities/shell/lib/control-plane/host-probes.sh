# For observe-host.sh: probes the local components, the connections to the other masters, admission and authorization.
# uses: http kubelet-api

# curl's configuration for each credential.
CURL_AS_ETCD=()
CURL_AS_KUBELET=()
# The requests that depend on the responses to the first batch.
SECOND_BATCH=()
# "NAME PORT" for each connection to another master.
PROBED_PEERS=()
# The owner and image of the pod that tests admission.
NODE_UID=''
PROBE_IMAGE=''

# Reports the status and body of a response.
# Arguments: KEY NAME
probes::report_response() {
    http::read_response "$2"
    cpr::report "$1.code" "$HTTP_STATUS exit $CURL_EXIT_CODE"
    cpr::report "$1.body" "${HTTP_BODY:0:8192}"
}

# Runs in the background, and collects its results in $WORK_DIR/probes/values.
probes::run_all() {
    local first=(readyz controller scheduler) name url
    WORK_DIR=$WORK_DIR/probes
    mkdir "$WORK_DIR"
    : >"$WORK_DIR/values"
    platform::find_etcd_gateway
    # Under systemd, members are not named after their Nodes, and some may not be on masters.
    if [ -e "$ETCD_KEY" ] && ! etcd_unit::is_used; then
        CURL_AS_ETCD=("cacert = \"$ETCD_CA\"" "cert = \"$ETCD_CERT\"" "key = \"$ETCD_KEY\"")
        # Not linearizable, so that a member without quorum also names its peers.
        http::queue members "$ETCD_GATEWAY/v3/cluster/member/list" "${CURL_AS_ETCD[@]}" 'data = "{}"' "max-time = $((2 * TIMEOUT_FACTOR))"
        first+=(members)
    fi
    # Any other certificate in this file could be cluster-admin.
    if [ -e "$KUBELET_CERT" ] && kubelet_api::is_valid_node_certificate "$KUBELET_CERT" 2>/dev/null; then
        CURL_AS_KUBELET=(insecure "cert = \"$KUBELET_CERT\"" "key = \"$KUBELET_CERT\"")
        http::queue node "$LOCAL_API_URL/api/v1/nodes/$NODE?resourceVersion=0" "${CURL_AS_KUBELET[@]}" "max-time = $((2 * TIMEOUT_FACTOR))"
        first+=(node)
    fi
    http::queue readyz "$LOCAL_API_URL/readyz" insecure
    manifest::component_url url kube-controller-manager 10257
    http::queue controller "$url/healthz" insecure
    manifest::component_url url kube-scheduler 10259
    http::queue scheduler "$url/healthz" insecure
    http::send "${first[@]}"
    # A timeout is retried, to distinguish a hung component from a busy one.
    for name in controller scheduler; do
        http::read_response "$name"
        if [ "$CURL_EXIT_CODE" = 28 ]; then
            SECOND_BATCH+=("$name")
        fi
    done

    http::read_response node
    if [ "$HTTP_STATUS" = 200 ]; then
        probes::read_node "$HTTP_BODY"
        cpr::report read.code '200 exit 0'
    elif [ ${#CURL_AS_KUBELET[@]} != 0 ]; then
        probes::report_response read node
    fi
    if [ -n "$NODE_UID" ]; then
        probes::find_image
        probes::queue_write
        probes::queue_access_reviews
    fi
    if [ -n "$PROBE_IMAGE" ]; then
        probes::queue_admission
    fi
    http::read_response members
    if [ "$HTTP_STATUS" = 200 ]; then
        probes::queue_peers "$HTTP_BODY"
    fi
    if [ ${#SECOND_BATCH[@]} != 0 ]; then
        http::send "${SECOND_BATCH[@]}"
    fi
    for name in readyz controller scheduler; do
        probes::report_response "$name" "$name"
    done
    if [ -n "$PROBE_IMAGE" ]; then
        probes::report_response admission.0 default
        probes::report_response admission.1 kube-system
    fi
    if [ -n "$NODE_UID" ]; then
        for name in write access.{scheduler,controllers,administrators}; do
            probes::report_response "$name" "$name"
        done
    fi
    probes::report_peers
    if [ ${#PROBED_PEERS[@]} = 0 ]; then
        probes::report_firewall
    fi
}

# Without another master to connect from, only the rules show that a port is closed.
probes::report_firewall() {
    local program=iptables rules
    if [[ ${ETCD_FLAGS["initial-advertise-peer-urls"]:-} == *\[* ]]; then
        program=ip6tables
    fi
    # A part of the rules would prove nothing.
    if rules=$(exec timeout $((2 * TIMEOUT_FACTOR)) "$program" -w -S 2>/dev/null) && [ ${#rules} -lt 200000 ]; then
        cpr::report firewall "$rules"
    fi
}

# Sets NODE_UID, and reports the conditions that are true.
# The node may have no jq. The API server writes fields in a fixed order, so the first UID is the Node's own.
# Arguments: JSON
probes::read_node() {
    local rest=$1 conditions=()
    local uid='"uid": *"([^"]+)"' condition='"type": *"([^"]+)",[[:space:]]*"status": *"True"(.*)'
    if [[ $rest =~ $uid ]]; then
        NODE_UID=${BASH_REMATCH[1]}
    fi
    while [[ $rest =~ $condition ]]; do
        conditions+=("${BASH_REMATCH[1]}")
        rest=${BASH_REMATCH[2]}
    done
    cpr::report conditions "${conditions[*]:-}"
}

# A registry allow-list must accept the control plane's images. Any image in the manifest will do, since none is pulled.
# Sets PROBE_IMAGE.
probes::find_image() {
    local pattern=$'("image"|\n[ -]*image): *["\']?([A-Za-z0-9][A-Za-z0-9._/:@-]*)'
    [ -r "$API_MANIFEST" ] || return 0
    file::read "$API_MANIFEST"
    if [[ $FILE_TEXT =~ $pattern ]]; then
        PROBE_IMAGE=${BASH_REMATCH[2]}
    fi
}

# Queues the creation of a pod in two namespaces.
# A dry run passes through admission and stores nothing. cpr may not create pods, but a kubelet may create mirror pods.
probes::queue_admission() {
    local namespace
    printf '%s' '{"apiVersion":"v1","kind":"Pod",
        "metadata":{"name":"cpr-admission-check","annotations":{"kubernetes.io/config.mirror":"dry-run"},
        "ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"'"$NODE"'",
        "uid":"'"$NODE_UID"'","controller":true}]},
        "spec":{"nodeName":"'"$NODE"'","containers":[{"name":"check","image":"'"$PROBE_IMAGE"'",
        "resources":{"limits":{"cpu":"100m","memory":"64Mi"}},
        "securityContext":{"runAsNonRoot":true,"allowPrivilegeEscalation":false,
        "capabilities":{"drop":["ALL"]},"seccompProfile":{"type":"RuntimeDefault"}}}]}}' >"$WORK_DIR/pod.json"
    for namespace in default kube-system; do
        http::queue "$namespace" "$LOCAL_API_URL/api/v1/namespaces/$namespace/pods?dryRun=All" "${CURL_AS_KUBELET[@]}" \
            'header = "Content-Type: application/json"' "data-binary = \"@$WORK_DIR/pod.json\""
        SECOND_BATCH+=("$namespace")
    done
}

# Queues the creation of the node's Lease, which already exists.
# Unlike a dry run, that request is only rejected by etcd's own transaction, so it tests a write and changes nothing.
probes::queue_write() {
    printf '{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"%s"}}' "$NODE" >"$WORK_DIR/lease.json"
    http::queue write "$LOCAL_API_URL/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases" \
        "${CURL_AS_KUBELET[@]}" 'header = "Content-Type: application/json"' "data-binary = \"@$WORK_DIR/lease.json\""
    SECOND_BATCH+=(write)
}

# Asks whether the scheduler may bind pods, the controller manager may start controllers, and admin.conf may read Nodes.
# A program keeps its Lease and passes its health check without these permissions.
probes::queue_access_reviews() {
    probes::queue_review scheduler '"user":"system:kube-scheduler"' create pods binding
    probes::queue_review controllers '"user":"system:kube-controller-manager"' create serviceaccounts token
    probes::queue_review administrators '"groups":["kubeadm:cluster-admins"]' get nodes ''
}

# Arguments: NAME SUBJECT VERB RESOURCE SUBRESOURCE
probes::queue_review() {
    printf '{"spec":{%s,"resourceAttributes":{"verb":"%s","resource":"%s","subresource":"%s"}}}' "${@:2}" >"$WORK_DIR/$1.json"
    http::queue "access.$1" "$LOCAL_API_URL/apis/authorization.k8s.io/v1/subjectaccessreviews" \
        "${CURL_AS_KUBELET[@]}" 'header = "Content-Type: application/json"' "data-binary = \"@$WORK_DIR/$1.json\""
    SECOND_BATCH+=("access.$1")
}

# Queues a request to each control plane port of the other masters.
# Uses etcd's addresses of the masters: those in the inventory may only be valid for SSH.
# Arguments: MEMBER_LIST
probes::queue_peers() {
    local rest=${1//[[:space:]]/} name host port credential
    local member='"name":"([^"]+)","peerURLs":\["https?://([^"]+):[0-9]+"(.*)'
    while [[ $rest =~ $member ]]; do
        name=${BASH_REMATCH[1]}
        host=${BASH_REMATCH[2]}
        rest=${BASH_REMATCH[3]}
        if ! [[ $name != "$NODE" && $name =~ ^[a-z0-9.-]+$ && $host =~ ^[][A-Za-z0-9.:-]+$ ]]; then
            continue
        fi
        for port in "$ETCD_PEER_PORT" "${ETCD_URL##*:}" "${LOCAL_API_URL##*:}" 10250; do
            credential=(insecure)
            if [ "$port" = "$ETCD_PEER_PORT" ] || [ "$port" = "${ETCD_URL##*:}" ]; then
                credential=("${CURL_AS_ETCD[@]}")
            fi
            # etcd's peer port offers HTTP/2, but does not serve it.
            http::queue "peer${#PROBED_PEERS[@]}" "https://$host:$port/version" "${credential[@]}" http1.1 \
                "max-time = $TIMEOUT_FACTOR.5"
            SECOND_BATCH+=("peer${#PROBED_PEERS[@]}")
            PROBED_PEERS+=("$name $port")
        done
    done
}

# Reports each of PROBED_PEERS.
# A failed connection is retried alone, which rules out a busy moment and yields curl's error message.
probes::report_peers() {
    local number
    for number in "${!PROBED_PEERS[@]}"; do
        http::read_response "peer$number"
        [ "$HTTP_STATUS" = 000 ] || continue
        printf '%s\n' "${HTTP_REQUESTS[peer$number]}" show-error 'write-out = "\n%{http_code} %{time_connect}"' \
            >"$WORK_DIR/retry$number"
        { curl -q -K "$WORK_DIR/retry$number" 2>&1 || :; } >"$WORK_DIR/retried$number" &
    done
    wait
    for number in "${!PROBED_PEERS[@]}"; do
        cpr::report "peer.$number" "${PROBED_PEERS[number]}"
        if [ -e "$WORK_DIR/retried$number" ]; then
            cpr::report_file "peer.$number.retry" "$WORK_DIR/retried$number"
        fi
    done
}

# Succeeds if a KEY=VALUE of probes::run_all matches. Starts no process.
# Arguments: PATTERN
probes::has_result() {
    local result
    while IFS= read -rd '' result; do
        if [[ $result =~ $1 ]]; then
            return 0
        fi
    done <"$WORK_DIR/probes/values"
    return 1
}

# Succeeds if the kubelet has a certificate with which to read its Node.
probes::requested_node() {
    probes::has_result '^read\.code='
}

# Succeeds if the local API server reported the Node as Ready.
probes::is_node_ready() {
    probes::has_result '^conditions=(.* )?Ready( |$)'
}
