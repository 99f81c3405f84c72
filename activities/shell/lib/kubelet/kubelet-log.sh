# For observe-kubelet.sh: counts the kubelet log patterns that distinguish faults. Spans restarts, because a kubelet
# with a rejected credential exits every five minutes. Covers all releases from 1.20; klog escapes quotes in errors.

# Prints NAME=COUNT lines.
# Failed image pulls and container probes are unrelated to the API server. A line counts only if it contains the
# server's address or concerns one of the kubelet's own API calls.
# Arguments: MINUTES [API_URL...]
kubelet::count_log_patterns() {
    timeout 5 journalctl -u kubelet --since "$1 minutes ago" -o cat -q --no-pager 2>/dev/null | head -c 33554432 |
        api_servers="${*:2}" awk '
        BEGIN {
            servers = split(ENVIRON["api_servers"], server, " ")
            for (i in server) { sub(/^https:\/\//, "", server[i]); sub(/\/.*/, "", server[i]) }
        }
        function is_about_api(i) {
            if (/[Pp]robe|authenticate the request/) return 0
            for (i = 1; i <= servers; i++) if (index($0, server[i])) return 1
            return /(reflector|kubelet_node_status|controller|event|status_manager)\.go:/ ||
                /(mirror_client|token_manager|certificate_manager|csi_plugin)\.go:/
        }
        function fault() {
            if (/use of closed network connection/) return "deadConnection"
            if (/: lookup [^ ]+( on [^ ]+)?: /) return "dns"
            if (/x509: |failed to verify certificate/) return "certificate"
            if (/connection refused/) return "refused"
            if (/no route to host|(network|host) is (unreachable|down)/) return "unroutable"
            if (/i\/o timeout|deadline exceeded|[Tt]imeout exceeded|[Tt]imeout awaiting/) return "timedOut"
            if (/handshake timeout|client connection lost/) return "timedOut"
        }
        /User \\?"system:anonymous\\?" cannot/ { n["anonymousForbidden"]++ }
        /unable to (read|load) .*existing bootstrap client config/ { n["clientCertificateUnreadable"]++ }
        /existing bootstrap client certificate.* is expired/ ||
            /client certificate has expired and the server/ { n["clientCertificateExpired"]++ }
        /unable to load bootstrap kubeconfig/ { n["bootstrapFileMissing"]++ }
        /cannot create certificate signing request: (Unauthorized|.*forbidden)/ { n["csrRejected"]++ }
        /server is responsive, exiting/ { n["exitingServerResponsive"]++ }
        /([Vv]alid client cert|No valid client certificate).*not responsive/ { n["waitingServerNotResponsive"]++ }
        /could not convert data from .* into cert\/key pair|to be a symlink but it is a file/ { n["corruptPem"]++ }
        /[Cc]ertificate rotation detected/ { n["certificateRotated"]++ }
        /dial tcp|x509: |verify certificate|[Tt]imeout|deadline exceeded|network connection|connection lost/ &&
            is_about_api() {
            why = fault()
            if (why) n["api." why]++
            if (why == "certificate") n["serverCertificateUntrusted"]++
            else if (why && /dial tcp/) n["apiUnreachable"]++
        }
        END { for (name in n) print name "=" n[name] }'
}
