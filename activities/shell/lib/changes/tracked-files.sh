# Finds and measures the files that the kubelet, the container runtime and the static pods start with.
# Paths are without ROOT. The program `other` stands for the static pods that are not control plane components.
# uses: host-logs

# The role of each "PROGRAM PATH": see FileRole in domain/cluster/changes.ts.
declare -A TRACKED_ROLES=()
# Why that list may be incomplete.
TRACKING_ERROR=''
# For kubelet and runtime: the installed binary, and the ID of the running process.
declare -A UNIT_BINARIES=()
declare -A UNIT_PIDS=()
# By path: "SHA256-MODE-UID-GID", `missing`, or `unknown` if it is too large or unreadable.
declare -A FILE_STATES=()
# By path: the inode's change time in microseconds. Unlike the modification time, mv and cp -p cannot preserve it.
declare -A FILE_TIMES=()

# Succeeds if operators generate the manifests. They also rotate the credentials, which are then not tracked.
tracked::is_generated() {
    [ ${#MANIFESTS_TO_PARSE[@]} = 0 ]
}

# Succeeds if files of this role must not leave the node.
# Arguments: ROLE
tracked::is_secret() {
    [[ $1 == credential || $1 == kubeconfig || $1 == encryption ]]
}

# Tracks files, which need not exist. These paths include ROOT.
# Arguments: PROGRAM ROLE PATH...
tracked::add() {
    local path
    if tracked::is_generated && tracked::is_secret "$2"; then
        return 0
    fi
    for path in "${@:3}"; do
        if [[ -e $path && ! -f $path ]] || [[ ! -e $path && $path == *'*'* ]]; then
            continue
        fi
        path=${path#"$ROOT"}
        if [[ ! $path =~ ^/[[:print:]]+$ || $path == *\\* ]]; then
            TRACKING_ERROR="the file name $path is not supported"
        elif [ ${#TRACKED_ROLES[@]} -ge 200 ]; then
            TRACKING_ERROR='there are more than 200 configuration files'
        elif ! tracked::is_secret "${TRACKED_ROLES["$1 $path"]:-}"; then
            TRACKED_ROLES["$1 $path"]=$2
        fi
    done
}

# Tracks the file that a flag or setting names. It counts as a credential unless it is known not to be one.
# Arguments: PROGRAM SETTING PATH
tracked::add_setting() {
    case $2 in
    log-* | *-log-path | *dir | *prefix | lock-file | resolv-conf | bootstrap-kubeconfig) ;;
    encryption-provider-config) tracked::add "$1" encryption "$3" ;;
    *kubeconfig | *webhook-config-file) tracked::add "$1" kubeconfig "$3" ;;
    config | audit-policy-file | admission-control-config-file | authentication-config | authorization-config | \
        egress-selector-config-file | tracing-config-file) tracked::add "$1" configuration "$3" ;;
    *[Ff]ile | *config | *key | *certificate | *authority | base_runtime_spec) tracked::add "$1" credential "$3" ;;
    esac
}

# Tracks a YAML or TOML file and those that it names.
# Arguments: PROGRAM FILE...
tracked::add_configuration() {
    local file line setting='^[[:space:]"]*([A-Za-z_]+)"? *[:=] *["'\'']?(/[^"'\'', ]+)'
    for file in "${@:2}"; do
        tracked::add "$1" configuration "$file"
        [ -f "$file" ] || continue
        while IFS= read -r line || [ -n "$line" ]; do
            if [[ $line == */* && $line =~ $setting ]]; then
                tracked::add_setting "$1" "${BASH_REMATCH[1]}" "$ROOT${BASH_REMATCH[2]}"
            fi
        done <"$file"
    done
}

# Tracks a unit's files, including drop-ins that systemd has not loaded yet.
# Arguments: PROGRAM UNIT
tracked::add_unit() {
    local properties name value words
    properties=$(exec timeout $((3 * TIMEOUT_FACTOR)) systemctl show "$2" -p MainPID,ExecStart,FragmentPath,DropInPaths,EnvironmentFiles) ||
        TRACKING_ERROR='systemd does not respond'
    UNIT_BINARIES[$1]=${2/cri-docker/cri-dockerd}
    while IFS='=' read -r name value; do
        [ -n "$value" ] || continue
        read -ra words <<<"$value"
        case $name in
        MainPID) UNIT_PIDS[$1]=$value ;;
        FragmentPath | DropInPaths) tracked::add "$1" unit "${words[@]/#/$ROOT}" ;;
        EnvironmentFiles) tracked::add "$1" environment "$ROOT${value% (*}" ;;
        ExecStart)
            if [[ ${words[1]:-} == path=*/"$2" ]]; then
                UNIT_BINARIES[$1]=$ROOT${words[1]#path=}
            fi
            if [[ $value =~ \ (--config|-c)[=\ ](/[^ ]+) ]]; then
                tracked::add_configuration "$1" "$ROOT${BASH_REMATCH[2]}"
            fi
            ;;
        esac
    done <<<"$properties"
    tracked::add "$1" unit "$ROOT/etc/systemd/system/$2.service.d"/*.conf
}

# Tracks a file in the manifests directory under the component that it defines, whatever the file is called.
# Arguments: FILE
tracked::add_manifest() {
    local program=other flag path names="(${COMPONENTS// /|})"
    local pod_name='[[:space:]{,]"?name"?: *["'\'']?(openshift-)?([a-z0-9.-]+)'
    file::read "$1"
    FILE_TEXT=${FILE_TEXT:0:16384}
    if [[ $1 =~ /$names(-pod)?\.yaml$ ]] || [[ $FILE_TEXT =~ metadata(.*) && ${BASH_REMATCH[1]} =~ $pod_name &&
        ${BASH_REMATCH[2]} =~ ^$names$ ]]; then
        program=${BASH_REMATCH[1]}
    fi
    tracked::add "$program" manifest "$1"
    manifest::read "$1"
    for flag in "${!POD_FLAGS[@]}"; do
        [[ ${POD_FLAGS[$flag]} == /* ]] || continue
        manifest::host_path path "${POD_FLAGS[$flag]}"
        tracked::add_setting "$program" "$flag" "$path"
    done
}

# Tracks containerd's configuration and its imports.
tracked::add_containerd() {
    local directory=$ROOT/etc/containerd rest pattern files
    local imports=$'\n *imports *= *\\[([^]]*)' quoted='["'\'']([^"'\'']+)["'\''](.*)'
    tracked::add_configuration runtime "$directory/config.toml"
    [ -f "$directory/config.toml" ] || return 0
    file::read "$directory/config.toml"
    [[ $'\n'$FILE_TEXT =~ $imports ]] || return 0
    rest=${BASH_REMATCH[1]}
    while [[ $rest =~ $quoted ]]; do
        pattern=${BASH_REMATCH[1]}
        rest=${BASH_REMATCH[2]}
        [[ $pattern == /* ]] || pattern=/etc/containerd/$pattern
        mapfile -t files < <(compgen -G "$ROOT$pattern" || :)
        tracked::add_configuration runtime "${files[@]}"
    done
}

# Sets TRACKED_ROLES. The kubelet's client certificate is left out, because the kubelet rotates it.
# Arguments: RUNTIME_UNIT
tracked::find_all() {
    local file flag
    tracked::add_unit kubelet kubelet
    tracked::add kubelet kubeconfig "$KUBELET_KUBECONFIG"
    tracked::add_configuration kubelet "$ROOT${KUBELET_FLAGS[config]:-/var/lib/kubelet/config.yaml}"
    for flag in "${!KUBELET_FLAGS[@]}"; do
        if [ "$flag" = config-dir ]; then
            tracked::add_configuration kubelet "$ROOT${KUBELET_FLAGS[$flag]}"/*.conf
        elif [[ ${KUBELET_FLAGS[$flag]} == /* ]]; then
            tracked::add_setting kubelet "$flag" "$ROOT${KUBELET_FLAGS[$flag]}"
        fi
    done
    tracked::add_unit runtime "$1"
    case $1 in
    containerd) tracked::add_containerd ;;
    crio)
        tracked::add_configuration runtime "$ROOT"/etc/crio/crio.conf{,.d/*}
        tracked::add runtime configuration "$ROOT"/etc/containers/{registries.conf{,.d/*.conf},storage.conf,policy.json}
        ;;
    esac
    for file in "$MANIFEST_DIR"/*; do
        if [ -f "$file" ]; then
            tracked::add_manifest "$file"
        fi
    done
}

# Sets FILE_STATES and FILE_TIMES. Times are read last, so that an edit in between makes a file look newer, not older.
# A symbolic link has its target's state, and the later of the two times.
# Arguments: PATH...
tracked::measure() {
    local path sum time access
    local -A sums=()
    for path; do
        FILE_STATES[$path]=missing
        if [ -e "$ROOT$path" ]; then
            FILE_STATES[$path]=unknown
        fi
    done
    set -- "${@/#/$ROOT}"
    while read -r sum path; do
        sums[$path]=$sum
    done < <(exec timeout $((3 * TIMEOUT_FACTOR)) find -L "$@" -maxdepth 0 -type f -size -513k -exec sha256sum {} + 2>/dev/null)
    while read -r time access path; do
        sum=${sums[$path]:-}
        path=${path#"$ROOT"}
        if [ -n "$sum" ]; then
            FILE_STATES[$path]=$sum-$access
        fi
        # Some versions of uutils print whole seconds, which cannot show whether a file is older than a process.
        if [[ $time =~ \.[0-9]{6}$ && ${time/./} -gt ${FILE_TIMES[$path]:-0} ]]; then
            FILE_TIMES[$path]=${time/./}
        fi
    done < <(
        stat -c '%.6Z %a-%u-%g %n' -- "$@" 2>/dev/null || :
        exec stat -Lc '%.6Z %a-%u-%g %n' -- "$@" 2>/dev/null
    )
}

# Prints the line "version PROGRAM TEXT", unless the command fails.
# Arguments: PROGRAM COMMAND...
tracked::print_version() {
    local text
    if text=$(exec timeout $((3 * TIMEOUT_FACTOR)) "${@:2}" 2>/dev/null); then
        echo "version $1 ${text%%$'\n'*}"
    fi
}

# Prints lines "machine NAME VALUE...", and kubeadm's version. What cannot be read is left out.
tracked::print_machine() {
    local text
    echo "machine hostname $(<"$ROOT/proc/sys/kernel/hostname")"
    # In IPVS mode, kube-proxy adds an address for every Service.
    if text=$(timeout 2 ip -o address show scope global |
        awk '$2 !~ /^kube-ipvs/ { sub("/.*", "", $4); printf " %s", $4 }'); then
        echo "machine addresses$text"
    fi
    if text=$(exec awk 'NR > 1 { printf " %s", $1 }' "$ROOT/proc/swaps" 2>/dev/null); then
        echo "machine swap$text"
    fi
    tracked::print_version kubeadm kubeadm version -o short
}
