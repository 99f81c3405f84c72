# Imitates the etcd operator's log lines about unreachable members (busybox sh). Continuously probes the members listed
# in the master's etcd pod, as the real operator's clients do, and logs failures with Go's error messages.
trap 'exit 0' TERM INT
while :; do
    # shellcheck disable=SC2013 # Each line is one word.
    for address in $(grep -oE 'https://[0-9.]+:2379' /manifests/etcd-pod.yaml | sed 's|.*//||; s|:.*||' | sort -u); do
        [ "$address" = 0.0.0.0 ] && continue
        said=$(nc -w 3 "$address" 2379 </dev/null 2>&1 >/dev/null) && continue
        case $said in
        *'No route'*) why='connect: no route to host' ;;
        *refused*) why='connect: connection refused' ;;
        *) why='i/o timeout' ;;
        esac
        printf '{"level":"warn","ts":"%s","logger":"etcd-client","msg":"retrying of unary invoker failed","error":"rpc error: code = Unavailable desc = connection error: desc = \\"transport: Error while dialing: dial tcp %s:2379: %s\\""}\n' \
            "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$address" "$why"
    done
    sleep 10 & wait $!
done
