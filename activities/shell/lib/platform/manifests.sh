# Provides the settings of the static pods.
#
# The worker parses kubeadm's manifests: see activities/connections/node/manifests.ts. It sends each as an array named
# CPR_MANIFEST_<component>_<SHA-256>, so a script never uses settings from another version of the file.

# The kubelet's static pod directory.
MANIFEST_DIR=$ROOT/etc/kubernetes/manifests
# While a run has removed the manifest, this copy tells later scripts where the data is.
LAST_ETCD_MANIFEST=$ROOT/var/lib/etcd-recovery/etcd.yaml
# The files whose settings the platform needs, and the output of sha256sum for them.
declare MANIFESTS_TO_PARSE MANIFEST_HASHES
# By readable file: the name of its array.
declare -A PARSED_MANIFESTS=()
# From the last manifest read: its flags by name, the host path of each mount path, and other settings.
declare -A POD_FLAGS=()
declare -A POD_MOUNTS=()
declare -A POD_SETTINGS=()

# Sets PARSED_MANIFESTS and MANIFEST_HASHES.
manifest::hash_all() {
    local file files=() sum component
    PARSED_MANIFESTS=()
    MANIFEST_HASHES=''
    platform::list_manifests
    for file in "${MANIFESTS_TO_PARSE[@]}"; do
        if [ -f "$file" ]; then
            files+=("$file")
        fi
    done
    if [ ${#files[@]} = 0 ]; then
        return 0
    fi
    # manifest::read reports a file without a hash as unreadable.
    MANIFEST_HASHES=$(exec sha256sum -- "${files[@]}") || :
    while read -r sum file; do
        component=${file##*[/-]}
        if [ -n "$file" ]; then
            PARSED_MANIFESTS[$file]=CPR_MANIFEST_${component%.yaml}_$sum
        fi
    done <<<"$MANIFEST_HASHES"
}

# Ends the script. The worker parses the files and starts it again.
manifest::send_to_worker() {
    local file number=0
    : >"$WORK_DIR/values"
    for file in "${!PARSED_MANIFESTS[@]}"; do
        cpr::report "file.$number" "${file##*/} $(exec base64 -w0 "$file")"
        number=$((number + 1))
    done
    cpr::finish manifests
}

# Sends the manifests to the worker, unless it has parsed all of them.
manifest::require_parsed() {
    local array
    manifest::hash_all
    for array in "${PARSED_MANIFESTS[@]}"; do
        if [ -z "${!array:-}" ]; then
            manifest::send_to_worker
        fi
    done
}

# Sends the manifests to the worker if they have changed since they were hashed.
manifest::require_unchanged() {
    local before=$MANIFEST_HASHES
    manifest::hash_all
    if [ "$MANIFEST_HASHES" != "$before" ]; then
        manifest::send_to_worker
    fi
}

# Sets POD_FLAGS, POD_MOUNTS and POD_SETTINGS. All are empty if the file does not exist. If it exists but is not
# understood, POD_SETTINGS[error] says why. Starts no process.
# Arguments: FILE
manifest::read() {
    local array=${PARSED_MANIFESTS[$1]:-}
    POD_FLAGS=()
    POD_MOUNTS=()
    POD_SETTINGS=()
    if [ -z "$array" ]; then
        if [ -e "$1" ]; then
            POD_SETTINGS[error]='cannot be read'
        fi
        return 0
    fi
    array+='[@]'
    set -- "${!array}"
    while [ $# != 0 ]; do
        case $1 in
        flag) POD_FLAGS[$2]=$3 ;;
        mount) POD_MOUNTS[$2]=$3 ;;
        pod) POD_SETTINGS[$2]=$3 ;;
        esac
        shift 3
    done
}

# Like manifest::read, for a script that must not continue with defaults.
# Arguments: FILE
manifest::require() {
    manifest::read "$1"
    if [ -n "${POD_SETTINGS[error]:-}" ]; then
        cpr::refuse "${1#"$ROOT"} ${POD_SETTINGS[error]}"
    fi
}

# Sets VARIABLE to the location on this node of a path in the container of the last manifest read.
# Arguments: VARIABLE PATH
manifest::host_path() {
    local mount=${2%/}
    while [[ $mount == /* && -z ${POD_MOUNTS[$mount]:-} ]]; do
        mount=${mount%/*}
    done
    if [[ $mount == /* ]]; then
        printf -v "$1" %s "$ROOT${POD_MOUNTS[$mount]}${2#"$mount"}"
    else
        printf -v "$1" %s "$ROOT$2"
    fi
}

# Sets VARIABLE to the loopback URL in a comma-separated list, or else to the first.
# Arguments: VARIABLE URLS
manifest::local_url() {
    local url=${2%%,*}
    if [[ ,$2 =~ ,([a-z]+://(127\.0\.0\.1|localhost|\[::1\]):[0-9]+) ]]; then
        url=${BASH_REMATCH[1]}
    fi
    url=${url/\/0.0.0.0:/\/127.0.0.1:}
    printf -v "$1" %s "${url/\/\[::\]:/\/[::1]:}"
}

# Reads a component's manifest, and sets VARIABLE to its local URL.
# Arguments: VARIABLE COMPONENT DEFAULT_PORT
manifest::component_url() {
    local host
    manifest::read "$MANIFEST_DIR/$2.yaml"
    case ${POD_FLAGS["bind-address"]:-} in
    '' | 0.0.0.0 | :: | 127.0.0.1) host=localhost ;;
    *:*) host=[${POD_FLAGS["bind-address"]}] ;;
    *) host=${POD_FLAGS["bind-address"]} ;;
    esac
    printf -v "$1" %s "https://$host:${POD_FLAGS["secure-port"]:-$3}"
}
