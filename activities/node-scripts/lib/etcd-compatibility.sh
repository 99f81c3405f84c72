# Can this node's static pods use an older database? Prints only the names of encryption keys, never a key.

# A stored object consists of its path, three numbers (the second is its revision), and its value, which starts with the
# name of its encryption key. The input has one such record per line, as decimal bytes.
read -r -d '' encrypted_awk <<'AWK' || :
function byte(at) { return $at + 0 }
{
    path = prefix = ""
    for (cursor = 1; $cursor != 16 && cursor <= NF; cursor++) path = path sprintf("%c", $cursor + 0)
    for (n = 1; n <= 4; n++) { cursor++; number[n] = varint() }
    for (; cursor <= NF; cursor++) prefix = prefix sprintf("%c", $cursor + 0)
    # OpenShift's own API servers get their keys from the restored data.
    if (path ~ /^\/+openshift\.io\// || number[2] <= newest[path]) next
    split(prefix, part, ":"); newest[path] = number[2]; key[path] = part[3] ":" part[5]
}
END { for (path in key) print key[path], newest[path] }
AWK
# Prints "key provider:name" for each key that an object needs. Free pages still contain deleted objects, so a match
# counts only if its revision is in the database's tree.
required_keys() { # DATABASE
    local number='[\x80-\xff]*[\x01-\x7f]'
    { grep -zaF k8s:enc: "$1" || [ $? = 1 ]; } |
        { grep -zaoP "/[!-~]{1,600}+\\x10$number\\x18$number\\x20$number\\x2a${number}k8s:enc:\\w+:v\\d:[!-9;-~]{1,253}:" || [ $? = 1 ]; } |
        od -An -v -tu1 -w4096 | awk '{ for (i = 1; i <= NF; i++) printf "%s", ($i == 0 ? "\n" : $i " ") }' |
        awk "$bytes_awk"$'\n'"$encrypted_awk" | sort -k2rn | read_database "$1" lookup | sed 's/^/key /'
}

api_server_image() {
    read_manifest "$api_manifest"
    echo "${pod_setting[image]:-}"
}
static_pod_images() {
    if [ "$platform" = kubeadm ]; then api_server_image; echo "${etcd_pod[image]:-}"; return; fi
    { grep -ohE '[A-Za-z0-9./:_-]+@sha256:[0-9a-f]{64}' "$api_manifest" "$(any_manifest)" 2>/dev/null || :; } | sort -u
}
# kubeadm records the version in a ConfigMap. An API server reads data of its own minor version and the one before.
kubeadm_release_of() { # DATABASE
    local minors
    minors=$({ grep -zaoP '\nkind: ClusterConfiguration\nkubernetesVersion: v1\.\K\d+' "$1" || :; } | tr '\0' '\n' | sort -u)
    if [ -z "$minors" ] || [[ ! $(api_server_image) =~ :v1\.([0-9]+)\. ]]; then echo unknown
    elif grep -qxE "${BASH_REMATCH[1]}|$((BASH_REMATCH[1] - 1))" <<<"$minors"; then echo same
    else echo other; fi
}
# A release is identified by its images, because no version on the node is reliable during an upgrade. Data from the
# same release references every image of these static pods. Data from another release has different digests for the same
# repository.
release_of() { # DATABASE: same, other or unknown
    local image result=''
    if [ "$platform" = kubeadm ]; then kubeadm_release_of "$1"; return; fi
    for image in $(static_pod_images); do
        if grep -qzaF "${image#*@}" "$1"; then result=${result:-same}
        elif grep -qzaF "${image%@*}@sha256:" "$1"; then echo other; return
        else result=unknown; fi
    done
    echo "${result:-unknown}"
}
