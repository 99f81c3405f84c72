# Describes certificates, keys and kubeconfigs by their public parts, so that the worker can check that they match.

# Prints the certificates in its input, and nothing else.
public::certificates() {
    awk '/-----BEGIN/ { block = "" }
        { block = block $0 "\n" }
        /^-----END CERTIFICATE/ && block ~ /^-----BEGIN CERTIFICATE/ { printf "%s", block; block = "" }'
}

# Prints the public key of the private key in its input, or nothing if that is not valid.
public::key() {
    local output
    if output=$(openssl pkey -passin pass: -check -pubout 2>/dev/null); then
        sed -n '/^-----BEGIN PUBLIC KEY/,/^-----END PUBLIC KEY/p' <<<"$output"
    fi
}

# Prints what the client libraries would read: the lines `server URL`, `authority`, and `client` or `other`, each
# followed by its certificates and keys. Prints nothing if they could not read the file.
# Arguments: FILE
public::kubeconfig() {
    local output server authority certificate key other cluster='.clusters[0].cluster' user='.users[0].user'
    local fields="{$cluster.server}|{$cluster.certificate-authority-data}|{$user.client-certificate-data}"
    fields+="|{$user.client-key-data}|{$user.token}{$user.tokenFile}{$user.exec.command}"
    output=$(timeout 10 "$(command -v kubectl)" --kubeconfig="$1" config view --raw --minify --flatten \
        -o "jsonpath=$fields" 2>/dev/null) || [ $? = 1 ] || return
    [ -n "$output" ] || return 0
    IFS='|' read -r server authority certificate key other <<<"$output"
    printf 'server %s\nauthority\n' "${server//\/\/*@/\/\/}"
    base64 -d <<<"$authority" | public::certificates
    if [ -n "$other" ]; then
        echo other
    else
        echo client
        base64 -d <<<"$certificate" | public::certificates
        base64 -d <<<"$key" | public::key
    fi
}

# Prints "==> SHA256|missing CHANGE_TIME PATH" and the public parts, or nothing if the file could not be checked.
# Arguments: FILE
public::describe() {
    local parts='' time=0
    if [ -f "$1" ]; then
        time=$(stat -Lc %Z -- "$1")
        case ${1##*/} in
        *.crt*) parts=$(public::certificates <"$1") ;;
        *.key*) parts=$(public::key <"$1") ;;
        *.pub*) parts=$(openssl pkey -pubin -in "$1" 2>/dev/null) || : ;;
        *) parts=$(public::kubeconfig "$1") || return 0 ;;
        esac
    elif [ -e "$1" ]; then
        return 0
    fi
    printf '==> %s %s %s\n%s\n' "$(file::sha256 "$1")" "$time" "${1#"$ROOT"}" "$parts"
}
