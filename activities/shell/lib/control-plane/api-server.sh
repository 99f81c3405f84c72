# Settings of this master's API server that kubeadm lets a site change.

# Prints the value of a flag.
# Arguments: NAME DEFAULT
api_server::flag() {
    manifest::read "$API_MANIFEST"
    echo "${POD_FLAGS[$1]:-$2}"
}

# Prints where the file that a flag names is on this node, or nothing.
# Arguments: FLAG
api_server::file_of_flag() {
    local file
    manifest::read "$API_MANIFEST"
    [[ ${POD_FLAGS[$1]:-} == /* ]] || return 0
    manifest::host_path file "${POD_FLAGS[$1]}"
    echo "$file"
}

# Prints the paths of a log and its rotated copies, newest first. Those have a timestamp before the extension.
# Arguments: LOG
api_server::with_rotated_logs() {
    local name=${1##*/}
    if [ -n "$1" ]; then
        file::newest_first "${1%/*}/${name%.*}"*"${name#"${name%.*}"}"
    fi
}

# Prints the API server's keys as "provider:name".
api_server::encryption_keys() {
    local config
    platform::encryption_configs | while read -r config; do
        # Matches JSON and YAML alike.
        grep -ohE "\\b(aescbc|aesgcm|secretbox|kms)\"?:|\\bname\"?: *[\"']?[^\"',} ]+" "$config" 2>/dev/null || :
    done | tr -d "\"' " | awk -F: '$1 == "name" { print provider ":" $2; next } { provider = $1 }' | sort -u
}
