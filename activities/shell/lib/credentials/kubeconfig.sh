# Reads kubeconfigs. Raw values never leave this shell.

# The fields of the current context of the last kubeconfig read.
declare CONTEXT
# The indexes of CONTEXT. Hashes that are stored on nodes depend on this order.
FIELD_SERVER=0
FIELD_CA_DATA=1
FIELD_CA_FILE=2
FIELD_TLS_NAME=3
FIELD_CERT_FILE=4
FIELD_KEY_FILE=5
FIELD_CERT_DATA=6
FIELD_TOKEN=7
FIELD_TOKEN_FILE=8
FIELD_OTHER=9
# The embedded key of that kubeconfig, and why it could not be read.
declare CONTEXT_KEY_DATA KUBECONFIG_ERROR
# The output of kubeconfig::find_own_server.
declare OWN_API_URL OWN_API_CLIENT_CA
# Makes kubectl print CONTEXT, one field per line.
declare CONTEXT_JSONPATH
# kubectl, or oc if the node has only that.
KUBECTL=kubectl
if ! command -v kubectl >/dev/null && command -v oc >/dev/null; then
    KUBECTL=oc
fi
printf -v CONTEXT_JSONPATH %s \
    '{.clusters[0].cluster.server}{"\n"}' \
    '{.clusters[0].cluster.certificate-authority-data}{"\n"}' \
    '{.clusters[0].cluster.certificate-authority}{"\n"}' \
    '{.clusters[0].cluster.tls-server-name}{"\n"}' \
    '{.users[0].user.client-certificate}{"\n"}' \
    '{.users[0].user.client-key}{"\n"}' \
    '{.users[0].user.client-certificate-data}{"\n"}' \
    '{.users[0].user.token}{"\n"}' \
    '{.users[0].user.tokenFile}{"\n"}' \
    '{.users[0].user.exec.command}{.users[0].user.username}{.users[0].user.auth-provider.name}{"\n"}.'

# Parses a typical generated kubeconfig (one cluster, user and context) in the shell, because starting kubectl takes 0.1
# s on a busy master. Returns 1 for any other file, which kubectl must read.
# Sets CONTEXT and CONTEXT_KEY_DATA.
# Arguments: FILE
kubeconfig::read_simple() {
    local line indent path value section='' depth=0 inner=''
    local -A settings=()
    while IFS= read -r line || [ -n "$line" ]; do
        indent=${line%%[!\ -]*}
        value=${line#*:}
        path=${line%%:*}
        path=${path#"$indent"}
        case $indent in
        '') section=$path ;;
        *-*)
            if ! [[ $indent =~ ^\ *-\ +$ ]] || [ -n "${settings["$section.-"]:-}" ]; then
                return 1
            fi
            settings["$section.-"]=one
            depth=${#indent}
            path=$section.$path
            ;;
        *)
            if [ "$inner" = open ] && [ ${#indent} -gt "$depth" ]; then
                inner=${#indent}
            fi
            if [ ${#indent} = "$depth" ]; then
                path=$section.$path
            elif [ ${#indent} = "$inner" ]; then
                path=$section.in.$path
            else
                return 1
            fi
            ;;
        esac
        case $path:$value in
        *.in.*) ;;
        clusters.cluster: | users.user: | contexts.context:) inner=open ;;
        *) inner='' ;;
        esac
        case $path in
        apiVersion | kind | preferences | current-context | clusters | users | contexts) ;;
        clusters.cluster | users.user | contexts.context | clusters.name | users.name | contexts.name) ;;
        contexts.in.cluster | contexts.in.user | contexts.in.namespace) ;;
        clusters.in.server | clusters.in.certificate-authority-data) ;;
        clusters.in.tls-server-name | clusters.in.certificate-authority) ;;
        users.in.client-certificate | users.in.client-key) ;;
        users.in.client-certificate-data | users.in.client-key-data | users.in.token) ;;
        *) return 1 ;;
        esac
        # Accept only values that YAML reads as plain strings.
        case ${value,,} in
        '') ;;
        ' {}') [ "$path" = preferences ] || return 1 ;;
        ' null' | ' true' | ' false' | ' yes' | ' no' | ' on' | ' off' | ' y' | ' n') return 1 ;;
        *: | [!\ ]* | \ [!a-z0-9/]* | \ *[!a-z0-9+/=:._@-]*) return 1 ;;
        *[a-z]*) ;;
        *) return 1 ;;
        esac
        if [ -n "${settings[$path]+set}" ]; then
            return 1
        fi
        settings[$path]=${value# }
    done <"$1"
    if [ -z "${settings["current-context"]:-}" ] ||
        [ "${settings["current-context"]}" != "${settings["contexts.name"]:-}" ]; then
        return 1
    fi
    if [ "${settings["contexts.in.cluster"]:-}" != "${settings["clusters.name"]:-}" ] ||
        [ "${settings["contexts.in.user"]:-}" != "${settings["users.name"]:-}" ]; then
        return 1
    fi
    for path in clusters.in.certificate-authority users.in.client-certificate users.in.client-key; do
        case ${settings[$path]:-/} in
        /*) ;;
        *) return 1 ;;
        esac
    done
    CONTEXT=(
        "${settings["clusters.in.server"]:-}"
        "${settings["clusters.in.certificate-authority-data"]:-}"
        "${settings["clusters.in.certificate-authority"]:-}"
        "${settings["clusters.in.tls-server-name"]:-}"
        "${settings["users.in.client-certificate"]:-}"
        "${settings["users.in.client-key"]:-}"
        "${settings["users.in.client-certificate-data"]:-}"
        "${settings["users.in.token"]:-}"
        '' '' .
    )
    CONTEXT_KEY_DATA=${settings["users.in.client-key-data"]:-}
}

# Sets CONTEXT, or KUBECONFIG_ERROR to the reason and returns 1.
# Arguments: FILE
kubeconfig::read() {
    local exit_code seconds
    if kubeconfig::read_simple "$1"; then
        return 0
    fi
    CONTEXT_KEY_DATA=''
    KUBECONFIG_ERROR='a value spans multiple lines'
    for seconds in 5 10; do
        exit_code=0
        timeout "$seconds" "$KUBECTL" --kubeconfig="$1" config view --raw --minify -o "jsonpath=$CONTEXT_JSONPATH" \
            >"$WORK_DIR/form" 2>"$WORK_DIR/why" || exit_code=$?
        [ "$exit_code" = 124 ] || break
    done
    # A timeout on an overloaded node does not mean that the file is unreadable.
    if [ "$exit_code" = 124 ]; then
        if [ "$BASH_SUBSHELL" != 0 ]; then
            exit 1
        fi
        cpr::abort unknown "kubectl timed out after $seconds s reading ${1#"$ROOT"}"
    fi
    if [ "$exit_code" != 0 ]; then
        KUBECONFIG_ERROR=$(cpr::last_error "$WORK_DIR/why")
        return 1
    fi
    mapfile -t CONTEXT <"$WORK_DIR/form"
    [ ${#CONTEXT[@]} = 11 ]
}

# Prints the CA bundle of CONTEXT unchanged.
kubeconfig::print_ca() {
    if [ -n "${CONTEXT[FIELD_CA_DATA]}" ]; then
        base64 -d <<<"${CONTEXT[FIELD_CA_DATA]}" 2>/dev/null || :
    elif [ -n "${CONTEXT[FIELD_CA_FILE]}" ]; then
        cat "$ROOT${CONTEXT[FIELD_CA_FILE]}" 2>/dev/null || :
    fi
}

# On a kubeadm master, sets OWN_API_URL to the URL of its API server, and OWN_API_CLIENT_CA to the CA that the server
# trusts.
kubeconfig::find_own_server() {
    local -A POD_FLAGS=() POD_MOUNTS=()
    OWN_API_CLIENT_CA=''
    manifest::read "$API_MANIFEST"
    OWN_API_URL=${POD_FLAGS["advertise-address"]:-}
    if [[ $OWN_API_URL == *:* ]]; then
        OWN_API_URL=[$OWN_API_URL]
    fi
    OWN_API_URL=${OWN_API_URL:+https://$OWN_API_URL:${POD_FLAGS["secure-port"]:-6443}}
    manifest::host_path OWN_API_CLIENT_CA "${POD_FLAGS["client-ca-file"]:-/etc/kubernetes/pki/ca.crt}"
}

# Prints the hash of the CA bundle of CONTEXT, or `missing`.
kubeconfig::ca_hash() {
    kubeconfig::print_ca >"$WORK_DIR/form-ca"
    if [ -s "$WORK_DIR/form-ca" ]; then
        file::sha256 "$WORK_DIR/form-ca"
    else
        echo missing
    fi
}
