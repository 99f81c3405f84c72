# Inspects certificates, kubeconfigs and tokens, and tests them against the API server.
bootstrapper=system:serviceaccount:openshift-machine-config-operator:node-bootstrapper
kubectl=kubectl
if ! command -v kubectl >/dev/null && command -v oc >/dev/null; then kubectl=oc; fi

# public_key_hash hashes the public key in PEM form. holds_pair checks that a file's key matches its certificate.
public_key_hash() { # FILE
    openssl x509 -in "$1" -noout -pubkey >"$work/of-certificate" 2>/dev/null && hash_of "$work/of-certificate"
}
holds_pair() { # FILE
    openssl x509 -in "$1" -noout -pubkey >"$work/of-certificate" 2>/dev/null &&
        openssl pkey -in "$1" -pubout >"$work/of-key" 2>/dev/null && cmp -s "$work/of-certificate" "$work/of-key"
}
# Makes FILE the kubelet's client certificate. It must be a symlink, because the kubelet cannot rotate a regular file.
# The previous certificate is quarantined, not deleted, unless it is cluster-admin, which is never kept.
link_current() { # FILE STEP
    local aside=$run_dir/quarantine/$2
    if [ -L "$current" ] && [ "$(readlink -f "$current")" = "$(readlink -f "$1")" ]; then return 0; fi
    if [ -e "$current" ] || [ -L "$current" ]; then
        mkdir -p "$aside"
        if [ -L "$current" ]; then cp -P "$current" "$aside/"
        elif ! holds_admin "$current"; then cp -p "$current" "$aside/"; fi
    fi
    unfinished=$pki/kubelet-client-current.pem.cpr-$CPR_RUN
    rm -f "$unfinished"
    ln -s "$1" "$unfinished"
    mv -fT "$unfinished" "$current"
    unfinished=''
    if command -v restorecon >/dev/null; then restorecon "$current" "$1" || :; fi
    sync "$pki"
    note "linked ${current#"$root"} to ${1#"$root"}"
}

# The groups that are cluster-admin. Since Kubernetes 1.29, kubeadm's admin.conf has the second.
admin_groups='(system:masters|kubeadm:cluster-admins)'
# Does the file contain a certificate for one of them, as PEM or inside a kubeconfig? An unreadable certificate
# counts as one. Sets found to a description, which callers match on. Subjects go through a file because, under
# pipefail, `… | grep -q` fails on an early match.
subjects() { # certificates on standard input
    openssl crl2pkcs7 -nocrl -certfile /dev/stdin 2>/dev/null | openssl pkcs7 -print_certs -noout 2>/dev/null || :
}
count() { grep -acE "$1" "$2" || :; }
holds_admin() { # FILE
    local data written
    found='a certificate that cannot be read'
    subjects <"$1" >"$work/subjects"
    { grep -aoE 'BEGIN (TRUSTED |X509 )?CERTIFICATE-----' "$1" || :; } >"$work/written"
    { grep -aoE 'client-certificate-data"?: *"?[A-Za-z0-9+/=]+' "$1" || :; } | sed 's/.*[" ]//' >"$work/embedded"
    # A quoted, folded or multiline value is not parsed here, so it could be an admin certificate.
    [ "$({ grep -ao 'client-certificate-data' "$1" || :; } | wc -l)" -le "$(count . "$work/embedded")" ] || return 0
    while read -r data; do
        { base64 -d <<<"$data" 2>/dev/null || :; } | subjects >>"$work/subjects"
    done <"$work/embedded"
    written=$(($(count . "$work/written") + $(count . "$work/embedded")))
    [ "$(count '^subject' "$work/subjects")" -ge "$written" ] || return 0
    found='a credential of system:masters'
    grep -qE "^subject.*[=,/+ ]O ?= ?$admin_groups([,/+ ]|$)" "$work/subjects"
}

# Reads a kubeconfig's current context into the array form, one field per line. Raw values never leave this shell.
server=0 ca_data=1 ca_file=2 tls_name=3 cert_file=4 key_file=5 cert_data=6 token=7 token_file=8 other=9
fields='{.clusters[0].cluster.server}{"\n"}{.clusters[0].cluster.certificate-authority-data}{"\n"}{.clusters[0].cluster.certificate-authority}{"\n"}{.clusters[0].cluster.tls-server-name}{"\n"}{.users[0].user.client-certificate}{"\n"}{.users[0].user.client-key}{"\n"}{.users[0].user.client-certificate-data}{"\n"}{.users[0].user.token}{"\n"}{.users[0].user.tokenFile}{"\n"}{.users[0].user.exec.command}{.users[0].user.username}{.users[0].user.auth-provider.name}{"\n"}.'
# Parses a typical generated kubeconfig (one cluster, user and context) in the shell, because starting kubectl takes 0.1
# s on a busy master. Returns 1 for any other file, which kubectl must read.
plain_form() { # FILE; sets form, and client_key to the embedded key
    local line indent path value section='' depth=0 inner=''
    local -A at=()
    while IFS= read -r line || [ -n "$line" ]; do
        indent=${line%%[!\ -]*} value=${line#*:}
        path=${line%%:*} path=${path#"$indent"}
        case $indent in
        '') section=$path ;;
        *-*) [[ $indent =~ ^\ *-\ +$ ]] && [ -z "${at[$section.-]:-}" ] || return 1; at[$section.-]=one depth=${#indent} path=$section.$path ;;
        *)
            if [ "$inner" = open ] && [ ${#indent} -gt "$depth" ]; then inner=${#indent}; fi
            if [ ${#indent} = "$depth" ]; then path=$section.$path; elif [ ${#indent} = "$inner" ]; then path=$section.in.$path; else return 1; fi ;;
        esac
        case $path:$value in *.in.*) ;; clusters.cluster: | users.user: | contexts.context:) inner=open ;; *) inner='' ;; esac
        case $path in
        apiVersion | kind | preferences | current-context | clusters | users | contexts) ;;
        clusters.cluster | users.user | contexts.context | clusters.name | users.name | contexts.name) ;;
        contexts.in.cluster | contexts.in.user | contexts.in.namespace) ;;
        clusters.in.server | clusters.in.certificate-authority-data | clusters.in.tls-server-name | clusters.in.certificate-authority) ;;
        users.in.client-certificate | users.in.client-key | users.in.client-certificate-data | users.in.client-key-data | users.in.token) ;;
        *) return 1 ;;
        esac
        # Accept only values that YAML reads as plain strings.
        case ${value,,} in '') ;;
        ' {}') [ "$path" = preferences ] || return 1 ;;
        ' null' | ' true' | ' false' | ' yes' | ' no' | ' on' | ' off' | ' y' | ' n' | *: | [!\ ]* | \ [!a-z0-9/]* | \ *[!a-z0-9+/=:._@-]*) return 1 ;;
        *[a-z]*) ;;
        *) return 1 ;;
        esac
        [ -z "${at[$path]+set}" ] || return 1
        at[$path]=${value# }
    done <"$1"
    [ -n "${at[current-context]:-}" ] && [ "${at[current-context]}" = "${at[contexts.name]:-}" ] || return 1
    [ "${at[contexts.in.cluster]:-}" = "${at[clusters.name]:-}" ] && [ "${at[contexts.in.user]:-}" = "${at[users.name]:-}" ] || return 1
    for path in clusters.in.certificate-authority users.in.client-certificate users.in.client-key; do
        case ${at[$path]:-/} in /*) ;; *) return 1 ;; esac
    done
    form=("${at[clusters.in.server]:-}" "${at[clusters.in.certificate-authority-data]:-}" "${at[clusters.in.certificate-authority]:-}"
        "${at[clusters.in.tls-server-name]:-}" "${at[users.in.client-certificate]:-}" "${at[users.in.client-key]:-}"
        "${at[users.in.client-certificate-data]:-}" "${at[users.in.token]:-}" '' '' .)
    client_key=${at[users.in.client-key-data]:-}
}
read_form() { # FILE; sets form, or unreadable to the reason and returns 1
    local rc seconds
    if plain_form "$1"; then return 0; fi
    client_key=''
    unreadable='a value spans multiple lines'
    for seconds in 5 10; do
        rc=0
        timeout "$seconds" "$kubectl" --kubeconfig="$1" config view --raw --minify -o "jsonpath=$fields" >"$work/form" 2>"$work/why" || rc=$?
        [ "$rc" = 124 ] || break
    done
    # A timeout on an overloaded node does not mean that the file is unreadable.
    if [ "$rc" = 124 ]; then
        [ "$BASH_SUBSHELL" = 0 ] || exit 1
        end_with unknown "kubectl timed out after $seconds s reading ${1#"$root"}"
    fi
    if [ "$rc" != 0 ]; then
        unreadable=$(last_error "$work/why")
        return 1
    fi
    mapfile -t form <"$work/form"
    [ ${#form[@]} = 11 ]
}
form_ca() { # prints the form's CA bundle unchanged
    if [ -n "${form[ca_data]}" ]; then base64 -d <<<"${form[ca_data]}" 2>/dev/null || :
    elif [ -n "${form[ca_file]}" ]; then cat "$root${form[ca_file]}" 2>/dev/null || :; fi
}
# kubeadm can embed the kubelet's certificate in its kubeconfig, and the kubelet then starts with that one. Points
# `current` at a copy in /run, for checks only.
follow_embedded_certificate() {
    local form
    [ "$platform" = kubeadm ] && [ -e "$kubeconfig" ] && plain_form "$kubeconfig" && [ -n "${form[cert_data]}" ] || return 0
    { base64 -d <<<"${form[cert_data]}" && echo && base64 -d <<<"$client_key"; } >"$work/embedded-pair" 2>/dev/null || :
    current=$work/embedded-current
    ln -sf embedded-pair "$current"
}
# On a kubeadm master, sets own_server to the URL of its API server, and client_ca to the CA that the server trusts.
find_own_server() {
    local -A flag=() mounted=()
    client_ca=''
    read_manifest "$api_manifest"
    own_server=${flag[advertise-address]:-}
    [[ $own_server != *:* ]] || own_server=[$own_server]
    own_server=${own_server:+https://$own_server:${flag[secure-port]:-6443}}
    on_host client_ca "${flag[client-ca-file]:-/etc/kubernetes/pki/ca.crt}"
}
form_ca_hash() {
    form_ca >"$work/form-ca"
    if [ -s "$work/form-ca" ]; then hash_of "$work/form-ca"; else echo missing; fi
}

# Prints the payload of a JWT, never its signature. Prints nothing unless the token has three parts and a JSON header.
claims_of() { # TOKEN
    local header payload
    IFS=. read -r header payload _ <<<"$1"
    [[ $1 =~ ^eyJ[A-Za-z0-9_-]*\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+$ ]] || return 0
    payload=${payload//-/+} payload=${payload//_//}
    while [ $((${#payload} % 4)) != 0 ]; do payload+='='; done
    base64 -d <<<"$payload" 2>/dev/null || :
}
# Supports only top-level strings and numbers, as the API server writes them. Starts no process, because every backup on
# a node has a token to check, and processes are expensive on a busy node.
claim() { # NAME, claims on standard input
    local text value
    IFS= read -rd '' text || :
    set_claim "$1" "$text"
    printf '%s' "$value"
}
set_claim() { # NAME CLAIMS; sets value
    local form="\"$1\":(\"[^\"\\]{1,255}\"|[0-9]{1,12})"
    value=''
    [[ $2 =~ $form ]] || return 0
    value=${BASH_REMATCH[1]#\"}
    value=${value%\"}
}

# Does this kubeconfig contain a node-bootstrapper token with an expiration time, past or future?
is_temporary() { # FILE
    local token claims
    { grep -aoE 'eyJ[A-Za-z0-9_-]+\.eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+' "$1" || :; } >"$work/its-tokens"
    while read -r token; do
        claims=$(claims_of "$token")
        [ "$(claim sub <<<"$claims")" = "$bootstrapper" ] || continue
        if [ -n "$(claim exp <<<"$claims")" ]; then return 0; fi
    done <"$work/its-tokens"
    return 1
}

# Endpoints occasionally drop connections, so a request is tried up to three times within three seconds. A request that
# hung is not retried. first_try resets the counters; once_more succeeds if another attempt is allowed.
first_try() { tries=1 asked_at=$SECONDS; }
once_more() {
    [ "$tries" -lt 3 ] && [ $((SECONDS - asked_at)) -lt 3 ] || return 1
    tries=$((tries + 1))
}
is_dropped() { [[ $1 =~ onnection|EOF|TLS\ handshake ]]; } # MESSAGE

# Interprets the response to access_review. Sets accepted and accepted_detail, or returns 1 if it is inconclusive.
judge_access() { # HTTP-STATUS ANSWER
    case $1:${2//[[:space:]]/} in
    20[01]:*'"allowed":true'*) accepted=yes accepted_detail=yes ;;
    20[01]:*'"allowed":false'*) accepted=forbidden accepted_detail='may not create certificate signing requests' ;;
    401:*) accepted=rejected accepted_detail=Unauthorized ;;
    *) return 1 ;;
    esac
}
# For a plain kubeconfig with a token. The token is passed in a file in /run, never as an argument.
ask_by_curl() { # FILE
    local status form=('' '' '' '' '' '' '' '' '' '')
    plain_form "$1" && [ -z "${form[tls_name]}${form[cert_file]}${form[cert_data]}" ] && [[ ${form[token]} =~ ^[A-Za-z0-9._-]+$ ]] || return 1
    form_ca >"$work/asked-ca"
    [ -s "$work/asked-ca" ] || return 1
    printf '%s\n' silent 'max-time = 4' "url = \"${form[server]%/}$access_reviews\"" "cacert = \"$work/asked-ca\"" \
        "header = \"Authorization: Bearer ${form[token]}\"" 'header = "Content-Type: application/json"' "data = \"${access_review//\"/\\\"}\"" \
        "output = \"$work/asked\"" 'write-out = "%{http_code}"' >"$work/asking"
    : >"$work/asked"
    status=$(exec curl -q -K "$work/asking" 2>/dev/null) || {
        [ $? = 28 ] || return 1
        accepted=unknown accepted_detail='no response within 4 s'
        return 0
    }
    judge_access "$status" "$(<"$work/asked")"
}

# Can this kubeconfig create CSRs? Queries with the kubeconfig itself, and sets accepted and accepted_detail.
# Uses a raw POST, because `auth can-i` runs API discovery and leaves a cache behind.
access_reviews=/apis/authorization.k8s.io/v1/selfsubjectaccessreviews
access_review='{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":{"resourceAttributes":{"group":"certificates.k8s.io","resource":"certificatesigningrequests","verb":"create"}}}'
ask_with() { # FILE
    local answer rc
    if ask_by_curl "$1"; then return 0; fi
    first_try
    while :; do
        rc=0
        answer=$(timeout 6 "$kubectl" --kubeconfig="$1" --request-timeout=4s create --raw "$access_reviews" -f - 2>&1 <<<"$access_review") || rc=$?
        [ "$rc" != 0 ] && is_dropped "$answer" && once_more || break
    done
    case "${answer//[[:space:]]/}" in
    *'"allowed":true'*) accepted=yes accepted_detail=yes ;;
    *'"allowed":false'*) accepted=forbidden accepted_detail='may not create certificate signing requests' ;;
    *Unauthorized* | *mustbeloggedin*) accepted=rejected accepted_detail=Unauthorized ;;
    *orbidden*) accepted=forbidden accepted_detail=Forbidden ;;
    *) accepted=unknown accepted_detail="exit code $rc: $(tail -n1 <<<"$answer" | cut -c1-200)" ;;
    esac
}
