# Finds out what responds on other machines' ports. The script's input has the cluster's CA certificates.

# Prints a `PortState`: see domain/cluster/new-machine.ts.
# Arguments: HOST:PORT
ports::probe() {
    local host=${1%:*} error certificate
    if ! error=$(timeout 2 bash -c ': <"/dev/tcp/$0/$1"' "${host//[][]/}" "${1##*:}" 2>&1); then
        case $error in
        *refused*) echo closed ;;
        *'not known'* | *resolution* | *'No address'*) echo unresolved ;;
        *) echo unreachable ;;
        esac
        return 0
    fi
    # etcd sends its certificate before it rejects a client that has none.
    certificate=$(timeout 4 openssl s_client -connect "$1" 2>/dev/null || :)
    if [[ $certificate != *'BEGIN CERTIFICATE'* ]]; then
        echo open
    elif openssl verify -no_check_time -partial_chain -CAfile "$WORK_DIR/authorities" <<<"$certificate" &>/dev/null; then
        echo this-cluster
    else
        echo other-cluster
    fi
}

# Prints "HOST:PORT STATE" for each, in any order.
# Arguments: HOST:PORT...
ports::probe_all() {
    local endpoint
    base64 -d <<<"$CPR_INPUT" >"$WORK_DIR/authorities"
    for endpoint; do
        echo "$endpoint $(ports::probe "$endpoint")" &
    done | cat
}
