# revert-differences.sh NODE run|rollback PROGRAMS (FILE SHA256 IDS)...: reverts the differences with these IDs, and
# restarts the programs, which are separated by spaces. Without input, it reports `needsInput` unless an earlier attempt
# has prepared the new files. The input has the line `config BASE64`, and one of these for each FILE, in order:
#   write BASE64           the new content
#   copy SOURCE SHA256     a copy on this node
#   managed SHA256 [UNIT]  the content and mode in the node's MachineConfig, and the blocking unit that uses the file
#   certs PKI NAME         kubeadm issues the certificate and its key
#   kubeconfig PKI NAME    kubeadm issues the kubeconfig
#   self-signed            openssl issues a serving certificate for this node, and its key
#   remove                 the file is only kept with the other originals
#   executable             only the mode changes
# uses: file-changes restart kubeadm-phases machine-config unit-dependencies

changes::begin "$1" "$2" revert-differences
read -ra PROGRAMS <<<"$3"
FILES=("${@:4}")
# The new files are kept, because a retry must install the same key that the first attempt issued.
PREPARED=$STEP_DIR/prepared

if [ "$2" = rollback ]; then
    changes::restore
    while read -r mode _ path; do
        chmod "$mode" "$ROOT$path"
    done < <(cat "$PREPARED/modes" 2>/dev/null || :)
    restart::programs "${PROGRAMS[@]}"
    changes::finish 'restored the replaced files'
fi

# Adds a file to the prepared ones.
# Arguments: PATH SHA256 SOURCE
prepare_file() {
    mkdir -p "$WORK_DIR/prepared/files${1%/*}"
    cp -p "$3" "$WORK_DIR/prepared/files$1"
    echo "$2 $1" >>"$WORK_DIR/prepared/list"
}

# Arguments: PATH SHA256 NEW_SHA256
prepare_managed() {
    [ -d "$MANAGED_DIR" ] || machine_config::unpack || cpr::refuse "the node's MachineConfig could not be read"
    [ "$(file::sha256 "$MANAGED_DIR$1")" = "$3" ] || cpr::refuse "the MachineConfig has changed since the plan was made"
    chmod "${MANAGED_MODES[$1]}" "$MANAGED_DIR$1"
    if [ "$2" != "$3" ]; then
        prepare_file "$1" "$2" "$MANAGED_DIR$1"
    fi
    if [[ -e $ROOT$1 && $(stat -Lc %a "$ROOT$1") != "${MANAGED_MODES[$1]}" ]]; then
        echo "$(stat -Lc %a "$ROOT$1") ${MANAGED_MODES[$1]} $1" >>"$WORK_DIR/prepared/modes"
    fi
}

# A unit that the kubelet is waiting for still runs with the old files.
restart_programs() {
    if dependencies::find_blocker kubelet.service && [ "$BLOCKER_STATE" = waiting ] &&
        grep -qxF "$BLOCKER" "$PREPARED/units"; then
        systemctl daemon-reload
        systemctl restart --no-block "$BLOCKER"
    fi
    restart::programs "${PROGRAMS[@]}"
}

# Arguments: PATH SHA256 METHOD [ARGUMENT...]
prepare() {
    local directory key=${1%.crt}.key
    case $3 in
    write)
        base64 -d <<<"${4:-}" >"$WORK_DIR/content"
        prepare_file "$1" "$2" "$WORK_DIR/content"
        ;;
    copy)
        [ "$(file::sha256 "$ROOT$4")" = "$5" ] || cpr::refuse "$4 has changed since the plan was made"
        prepare_file "$1" "$2" "$ROOT$4"
        ;;
    managed)
        prepare_managed "$1" "$2" "$4"
        echo "${5:-}" >>"$WORK_DIR/prepared/units"
        ;;
    certs | kubeconfig)
        directory=$(phases::issue "$WORK_DIR/kubeadm.yaml" "$ROOT$4" "$3" "$5") ||
            cpr::refuse "kubeadm could not issue $1: $(cpr::last_error)"
        if [ "$3" = certs ]; then
            prepare_file "$key" "$(file::sha256 "$ROOT$key")" "$directory${key#"$4"}"
            prepare_file "$1" "$2" "$directory${1#"$4"}"
        else
            prepare_file "$1" "$2" "$directory/${1##*/}"
        fi
        ;;
    self-signed)
        (umask 077 && openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=${NODE:0:64}" \
            -addext "subjectAltName=DNS:$NODE" -keyout "$WORK_DIR/new.key" -out "$WORK_DIR/new.crt") ||
            cpr::refuse "openssl could not issue $1: $(cpr::last_error)"
        prepare_file "$key" "$(file::sha256 "$ROOT$key")" "$WORK_DIR/new.key"
        prepare_file "$1" "$2" "$WORK_DIR/new.crt"
        ;;
    remove) echo "$2 $1" >>"$WORK_DIR/prepared/list" ;;
    executable) echo "$(stat -Lc %a "$ROOT$1") a+x $1" >>"$WORK_DIR/prepared/modes" ;;
    *) cpr::fail "the input says nothing about $1" ;;
    esac
}

# Writes the new files that the input describes, and keeps them for a retry.
prepare_all() {
    local i lines words
    mapfile -t lines < <(base64 -d <<<"$CPR_INPUT")
    base64 -d <<<"${lines[0]#config }" >"$WORK_DIR/kubeadm.yaml"
    mkdir "$WORK_DIR/prepared"
    touch "$WORK_DIR"/prepared/{list,modes,units}
    for ((i = 0; i < ${#FILES[@]}; i += 3)); do
        read -ra words <<<"${lines[i / 3 + 1]:-none}"
        prepare "${FILES[i]}" "${FILES[i + 1]}" "${words[@]}"
    done
    rm -rf "$PREPARED.partial"
    cp -a "$WORK_DIR/prepared" "$PREPARED.partial"
    sync -f "$PREPARED.partial"
    file::replace "$PREPARED.partial" "$PREPARED"
}

if [ ! -d "$PREPARED" ]; then
    if [ -z "$CPR_INPUT" ]; then
        cpr::report needsInput yes
        cpr::finish ok
    fi
    prepare_all
fi

while read -r sum path; do
    changes::check "$ROOT$path" "$sum"
done <"$PREPARED/list"
if [ -e "$PREPARED/files${ETCD_MANIFEST#"$ROOT"}" ]; then
    restart::require_etcd_data "$PREPARED/files${ETCD_MANIFEST#"$ROOT"}"
else
    restart::require_safe_etcd
fi
if [[ $3 == *runtime* ]]; then
    restart::require_safe_runtime
fi

DONE=''
while read -r sum path; do
    if [ -e "$PREPARED/files$path" ]; then
        changes::replace "$ROOT$path" "$sum" "$PREPARED/files$path"
    else
        changes::remove "$ROOT$path" "$sum"
    fi
    DONE+="${DONE:+, }$path"
done <"$PREPARED/list"
while read -r _ mode path; do
    chmod "$mode" "$ROOT$path"
    DONE+="${DONE:+, }the mode of $path"
done <"$PREPARED/modes"
changes::once restart restart_programs
changes::finish "corrected $DONE. The replaced files are in ${STEP_DIR#"$ROOT"}/before"
