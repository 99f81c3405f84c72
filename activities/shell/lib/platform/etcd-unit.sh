# etcd as a systemd unit on a kubeadm master, which is Kubespray's default. cpr observes it and backs it up. For every
# script that changes etcd, it is external.

# Where Kubespray installs it.
ETCD_UNIT_FILE=$ROOT/etc/systemd/system/etcd.service
ETCD_UNIT_ENV_FILE=$ROOT/etc/etcd.env
# The variables in that file, by the name of the equivalent flag.
declare -A ETCD_UNIT_FLAGS=()
# The directory of etcd, etcdctl and etcdutl. Empty unless the API server uses this unit.
ETCD_UNIT_BIN=''

# Succeeds if this master's member is the unit.
etcd_unit::is_used() {
    [ -n "$ETCD_UNIT_BIN" ]
}

# Sets ETCD_UNIT_FLAGS. The file is not shell code, so it is not sourced.
etcd_unit::read_environment() {
    local line name
    while read -r line || [ -n "$line" ]; do
        [[ $line =~ ^ETCD_([A-Z0-9_]+)=[\"\']?([^\"\']*) ]] || continue
        name=${BASH_REMATCH[1],,}
        ETCD_UNIT_FLAGS[${name//_/-}]=${BASH_REMATCH[2]}
    done <"$ETCD_UNIT_ENV_FILE"
}

# Sets ETCD_UNIT_BIN and EXTERNAL_ETCD if the unit is one of SERVERS, and the environment file has all its settings.
# SERVERS is empty if the API server's manifest is missing or not understood. Starts no process.
# Arguments: SERVERS
etcd_unit::detect() {
    local file line program='' magic='' url
    [ -r "$ETCD_UNIT_FILE" ] && [ -r "$ETCD_UNIT_ENV_FILE" ] || return 0
    for file in "$ETCD_UNIT_FILE" "$ETCD_UNIT_FILE".d/*.conf; do
        [ -r "$file" ] || continue
        while read -r line || [ -n "$line" ]; do
            case $line in
            ExecStart=*) program=${line#*=} ;;
            esac
        done <"$file"
    done
    [[ $program =~ ^/[^[:space:]]*/etcd$ ]] || return 0
    # With Docker, Kubespray installs a wrapper, which would run the restore test with the live member's settings.
    read -rn 2 magic 2>/dev/null <"$ROOT$program" || :
    [ "$magic" != '#!' ] || return 0
    etcd_unit::read_environment
    [[ -z ${ETCD_UNIT_FLAGS["config-file"]:-} && ${ETCD_UNIT_FLAGS["data-dir"]:-} == /* ]] || return 0
    url=${ETCD_UNIT_FLAGS["advertise-client-urls"]:-}
    url=${url%%,*}
    if [[ $url == https://* && ,${1:-$url}, == *",$url,"* ]]; then
        ETCD_UNIT_BIN=$ROOT${program%/*}
        EXTERNAL_ETCD=${1:-$url}
    fi
}

# Copies the paths and ports to ETCD_FLAGS. The member's name and peer URL are omitted, because repairs plan from them.
etcd_unit::copy_flags() {
    local name
    for name in {data,wal}-dir listen-{client,client-http,peer}-urls {trusted-ca,peer-cert,peer-key}-file; do
        ETCD_FLAGS[$name]=${ETCD_UNIT_FLAGS[$name]:-}
    done
}

# Runs one of the unit's programs, like platform::exec_in_etcd.
# Arguments: SECONDS COMMAND...
etcd_unit::run() {
    timeout "$1" env -i "$ETCD_UNIT_BIN/$2" "${@:3}" 3>&- 4>&-
}

# Links the unit's programs into a new directory, or refuses.
# Arguments: DIRECTORY
etcd_unit::link_tools() {
    [ -x "$ETCD_UNIT_BIN/etcdctl" ] ||
        cpr::refuse "${ETCD_UNIT_BIN#"$ROOT"} has no etcdctl. Install the one from etcd's release there"
    mkdir "$1" && ln -s "$ETCD_UNIT_BIN"/{etcd,etcdctl,etcdutl} "$1"
}

# Prints the paths that a backup needs. No setting names the CA's key, which is in Kubespray's certificate directory.
etcd_unit::list_files() {
    local name paths=("$ETCD_UNIT_FILE"{,.d} "$ETCD_UNIT_ENV_FILE" "$ROOT/etc/ssl/etcd/ssl")
    for name in "${!ETCD_UNIT_FLAGS[@]}"; do
        if [[ $name == *-file && ${ETCD_UNIT_FLAGS[$name]} == /* ]]; then
            paths+=("$ROOT${ETCD_UNIT_FLAGS[$name]}")
        fi
    done
    ls -d "${paths[@]}" 2>/dev/null || :
}
