# edit-settings.sh NODE run|rollback EDIT SUBJECTS PROGRAMS (FILE SHA256)...: makes one kind of edit in these files, and
# restarts the programs, which are separated by spaces. Prepares every file before it replaces the first. The subjects
# are separated by commas. One that is written FILE=SUBJECT applies only to that file.
# uses: file-changes restart api-server

EDIT=$3
IFS=, read -ra SUBJECTS <<<"$4"
# The subject and the file of the current edit.
declare SUBJECT EDITED_PATH
read -ra PROGRAMS <<<"$5"
FILES=("${@:6}")
changes::begin "$1" "$2" "$EDIT"
if [ "$2" = rollback ]; then
    changes::restore
    restart::programs "${PROGRAMS[@]}"
    changes::finish 'restored the original files'
fi

# Removes the flag SUBJECT and its value. A value with quotes or escapes is refused, because its end would be a guess.
# Arguments: FILE OUTPUT
remove_flag() {
    local start="(^|[[:blank:]=]|=[\"'])" word="[^[:space:]\"'\\\\]" end="([[:blank:]]+|([\"']?[[:space:]]*)\$)"
    local value="(=$word*|[[:blank:]]+[^-\$[:space:]\"'\\\\]$word*)?"
    [[ $SUBJECT =~ ^--[a-z0-9-]+$ ]] || cpr::refuse "$SUBJECT is not a flag"
    sed -E -e '/^[[:blank:]]*[#;]/b' -e :again -e "s/$start$SUBJECT$value$end/\\1\\4/" -e 't again' "$1" >"$2"
    if grep -qE -- "^[^#;]*${SUBJECT}[[:blank:]]+[\"']$word" "$1" || grep -qE -- "^[^#;]*$SUBJECT([^a-z0-9-]|\$)" "$2"; then
        cpr::refuse "$SUBJECT is quoted or escaped in $EDITED_PATH: remove it manually"
    fi
}

# Removes the feature gate SUBJECT from a flag's list or a YAML map. Either may be left empty.
# Arguments: FILE OUTPUT
remove_gates() {
    local gates="\\b$SUBJECT\\b"
    [[ $SUBJECT =~ ^[A-Za-z0-9]+$ ]] || cpr::refuse "$SUBJECT is not a feature gate"
    sed -E -e '/^\s*#/b' -e "/^\\s+$gates: *\\w+\\s*(#.*)?\$/d" \
        -e "/--feature-gates=/ { s/,$gates=\\w+//g; s/$gates=\\w+,?//g }" "$1" >"$2"
    if grep -qE "^[^#]*$gates\"?[=:]" "$2"; then
        cpr::refuse "$EDITED_PATH sets $SUBJECT in a notation that cpr does not edit: remove it manually"
    fi
}

# Replaces the missing file SUBJECT with the node's own resolver configuration.
# Arguments: FILE OUTPUT
use_node_resolver() {
    [ ! -e "$ROOT$SUBJECT" ] || cpr::refuse "$SUBJECT exists again"
    [ -f "$ROOT/etc/resolv.conf" ] || cpr::refuse '/etc/resolv.conf is missing too: start systemd-resolved, or create it'
    if grep -qE '^nameserver\s+(127\.|::1\b)' "$ROOT/etc/resolv.conf"; then
        cpr::refuse '/etc/resolv.conf has a loopback server, which pods cannot use: start systemd-resolved, or replace it'
    fi
    awk -v old="$SUBJECT" '/^resolvConf:/ && index($0, old) { $0 = "resolvConf: /etc/resolv.conf" } 1' "$1" >"$2"
}

# Adds a read-only hostPath volume for the file SUBJECT to a manifest with one container, in block style.
# Arguments: FILE OUTPUT
mount_file() {
    [[ $SUBJECT =~ ^/[A-Za-z0-9_./-]+$ && -f $ROOT$SUBJECT ]] || cpr::refuse "$SUBJECT is not a regular file"
    awk -v path="$SUBJECT" -v name="file-$(sha256sum <<<"$SUBJECT" | cut -c-8)" '
        list && match($0, /^ *- /) {
            indent = substr($0, 1, RLENGTH - 2)
            print indent "- name: " name
            if (list == "volumes:") print indent "  hostPath: {path: " path ", type: File}"
            else print indent "  mountPath: " path "\n" indent "  readOnly: true"
            added[list]++
        }
        /^[ -]*image:/ { images++ }
        !/^ *(#|$)/ { list = ($0 ~ /^ *(volumes|volumeMounts): *$/) ? $1 : "" }
        { print }
        END { exit !(images == 1 && added["volumes:"] == 1 && added["volumeMounts:"] == 1) }' "$1" >"$2" ||
        cpr::refuse "$EDITED_PATH has a layout that cpr does not edit: add the volume manually"
}

# Appends a hosts entry, once the local API server has proved that the name is its own. SUBJECT is NAME:PORT:ADDRESS.
# Arguments: FILE OUTPUT
add_host() {
    local name port address
    IFS=: read -r name port address <<<"$SUBJECT"
    if ! changes::is_applied "$ROOT/etc/hosts" && timeout 20 getent hosts "$name" >/dev/null; then
        cpr::refuse "$name resolves again"
    fi
    curl -q -sS --noproxy '*' -m 5 -o /dev/null --cacert "$(api_server::file_of_flag client-ca-file)" \
        --resolve "$SUBJECT" "https://$name:$port/livez" ||
        cpr::refuse "the API server at $address does not serve $name:$port: $(cpr::last_error)"
    awk -v entry="$address $name" '1; END { print entry }' "$1" >"$2"
}

# Writes the file with all of its edits.
# Arguments: PATH OUTPUT
edit_file() {
    local item
    EDITED_PATH=$1
    cp "$ROOT$1" "$2"
    for item in "${SUBJECTS[@]}"; do
        [[ $item != /*=* || $item == "$1="* ]] || continue
        SUBJECT=${item#"$1="}
        case $EDIT in
        remove-flag) remove_flag "$2" "$2.next" ;;
        remove-gates) remove_gates "$2" "$2.next" ;;
        use-node-resolver) use_node_resolver "$2" "$2.next" ;;
        mount-file) mount_file "$2" "$2.next" ;;
        add-host) add_host "$2" "$2.next" ;;
        *) cpr::refuse "unknown edit $EDIT" ;;
        esac
        mv "$2.next" "$2"
    done
}

restart::require_safe_etcd
for ((i = 0; i < ${#FILES[@]}; i += 2)); do
    changes::check "$ROOT${FILES[i]}" "${FILES[i + 1]}"
    edit_file "${FILES[i]}" "$WORK_DIR/$i"
done
for ((i = 0; i < ${#FILES[@]}; i += 2)); do
    cmp -s "$ROOT${FILES[i]}" "$WORK_DIR/$i" || changes::replace "$ROOT${FILES[i]}" "${FILES[i + 1]}" "$WORK_DIR/$i"
done
edited=$(changes::list)
[ -n "$edited" ] || cpr::refuse "none of the planned files sets $4: find and correct it manually"
changes::once restart restart::programs "${PROGRAMS[@]}"
changes::finish "edited ${edited//$'\n'/, }, and restarted ${5// /, }"
