# For observe-kubelet.sh: files that runs have left on this node, including credentials that must not remain.
# uses: tokens kubelet-certificates

# The run that requested this observation, if any. The script sets it.
declare OBSERVING_RUN

# Lists the directories of earlier runs with shell builtins only, because a node may have many. A directory that records
# its run's outcome is only a backup.
# Arguments: BOOTSTRAP_HASH
leftovers::list_runs() {
    local directory name word file restarts quarantined
    for directory in "$RECOVERY_DIR"/*/; do
        directory=${directory%/}
        name=${directory##*/}
        if ! [[ $name =~ ^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$ ]] || [ -L "$directory" ] || [ ! -d "$directory" ]; then
            continue
        fi
        word=''
        restarts=0
        quarantined=0
        if [ -e "$directory/concluded" ]; then
            read -r word <"$directory/concluded" || :
        fi
        for file in "$directory"/restart-*; do
            if [[ $file =~ /restart-[0-9]+$ ]]; then
                restarts=$((restarts + 1))
            fi
        done
        for file in "$directory"/quarantine/*/*; do
            if [ -e "$file" ] || [ -L "$file" ]; then
                quarantined=$((quarantined + 1))
            fi
        done
        printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$name" "${word//[^[:alpha:] ]/?}" \
            "$(cpr::yes_no [ -e "$directory/aborted" ])" \
            "$(cpr::yes_no file::has_line "$directory/installed" "$1")" "$restarts" "$quarantined"
    done
}

# Succeeds if the file has this line. Starts no process.
# Arguments: FILE LINE
file::has_line() {
    local line
    [ -e "$1" ] || return 1
    while read -r line; do
        if [ "$line" = "$2" ]; then
            return 0
        fi
    done <"$1"
    return 1
}

# Prints the run and path of each file that a killed script left incomplete.
leftovers::list_partial_files() {
    local file name
    for file in "$RECOVERY_DIR"/.*.unfinished.*; do
        name=${file##*/.}
        name=${name%.unfinished.*}
        if [ -e "$file" ]; then
            printf '%s\t%s\n' "$name" "${file#"$ROOT"}"
        fi
    done
    for file in "$BOOTSTRAP_KUBECONFIG".cpr-* "$KUBELET_KUBECONFIG".cpr-* "$KUBELET_PKI"/*.cpr-*; do
        if [ -e "$file" ]; then
            printf '%s\t%s\n' "${file##*.cpr-}" "${file#"$ROOT"}"
        fi
    done
    for file in "$RECOVERY_DIR"/*/restart-*.new "$RECOVERY_DIR"/*/concluded.new; do
        name=${file%/*}
        if [ -e "$file" ]; then
            printf '%s\t%s\n' "${name##*/}" "${file#"$ROOT"}"
        fi
    done
    # Partial etcd snapshots: in the data directory, where they fill etcd's disk, and in the recovery directory.
    for file in "$ETCD_DATA_DIR"/.cpr-snapshot-*; do
        name=${file##*/.cpr-snapshot-}
        if [ -e "$file" ]; then
            printf '%s\t%s\n' "${name%.*}" "${file#"$ROOT"}"
        fi
    done
    for file in "$ROOT"/var/lib/etcd-recovery/*/.snapshot.*; do
        name=${file%/*}
        if [ -e "$file" ]; then
            printf '%s\t%s\n' "${name##*/}" "${file#"$ROOT"}"
        fi
    done
}

# Lists what etcd recoveries keep on purpose: kind, run, path, bytes, modification time, whether it has the only copy of
# the etcd manifest, and whether it contains any data.
leftovers::list_etcd_data() {
    local path kind run placed content bytes at archives=0
    for path in "$ETCD_DATA_DIR"{-,/}quarantine-* "$ETCD_DATA_DIR"/member-removed-archive-* \
        "$ROOT"/var/lib/etcd-recovery/*; do
        if [ -L "$path" ] || [ ! -d "$path" ]; then
            continue
        fi
        placed=in
        content=data
        kind=snapshot
        run=${path##*/}
        case $path in
        "$ETCD_DATA_DIR"[-/]quarantine-*)
            kind=quarantine
            run=${path#"$ETCD_DATA_DIR"[-/]quarantine-}
            if ! compgen -G "$path/member*/*" >/dev/null && [ ! -d "$path/restored/member" ]; then
                content=empty
            fi
            if [ -e "$path/${ETCD_MANIFEST##*/}" ] && [ ! -e "$ETCD_MANIFEST" ]; then
                placed=out
            fi
            ;;
        # The operator's pod archives a removed member's data, repeatedly if the member cannot join.
        */member-removed-archive-*)
            archives=$((archives + 1))
            kind=archive
            run=none
            [ "$archives" -le 20 ] || continue
            ;;
        # Includes snapshots that were superseded after an hour. A directory without one has only markers or partial
        # files.
        *) compgen -G "$path/snapshot*.db" >/dev/null || continue ;;
        esac
        [[ $run =~ ^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$ ]] || continue
        bytes=$(du -sxB1 --apparent-size "$path" 2>/dev/null || :)
        at=$(stat -c %Y "$path" 2>/dev/null || :)
        # The directory was just deleted.
        if [ -z "$bytes" ] || [ -z "$at" ]; then
            continue
        fi
        printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$kind" "$run" "${path#"$ROOT"}" "${bytes%%$'\t'*}" "$at" "$placed" \
            "$content"
    done
}

# Writes credentials that must not be left behind to $WORK_DIR/admin and $WORK_DIR/temporary: system:masters
# certificates under the kubelet's directories, in backups or in the bootstrap kubeconfig; and unexpired temporary
# node-bootstrapper tokens outside the bootstrap kubeconfig, which is checked separately. Other tokens are ignored, as
# is OBSERVING_RUN's own backup of the old bootstrap kubeconfig.
leftovers::find_credentials() {
    local file note seen=0
    : >"$WORK_DIR/admin"
    : >"$WORK_DIR/temporary"
    # A partial file from cpr always counts, whatever it contains.
    for file in "$BOOTSTRAP_KUBECONFIG".cpr-*; do
        if [ -e "$file" ]; then
            printf '%s\n' "${file//[^[:print:]]/?}" >>"$WORK_DIR/temporary"
        fi
    done
    if [ "$ADMIN_CERTS" = none ]; then
        for file in "${FILES_WITH_TOKEN[@]}"; do
            leftovers::find_temporary_token "$file"
        done
        return
    fi
    {
        kubelet_files::find -print0 |
            xargs -0r grep -lZaE 'BEGIN (TRUSTED |X509 )?CERTIFICATE|client-certificate-data|eyJ[A-Za-z0-9_-]+\.eyJ'
    } >"$WORK_DIR/found" 2>"$WORK_DIR/unread" || :
    # A file that has disappeared is not a leftover, but an unreadable file may be.
    if grep -qv 'No such file or directory' "$WORK_DIR/unread"; then
        echo 'some files could not be read, so not all were checked' >>"$WORK_DIR/admin"
    fi
    while IFS= read -rd '' file; do
        seen=$((seen + 1))
        if [ "$seen" -gt 300 ]; then
            echo "more than 300 files with certificates: not all were checked" >>"$WORK_DIR/admin"
            break
        fi
        if x509::contains_admin "$file"; then
            case $ADMIN_FINDING in
            *read) note=' (a certificate that cannot be read)' ;;
            *) note='' ;;
            esac
            printf '%s%s\n' "${file//[^[:print:]]/?}" "$note" >>"$WORK_DIR/admin"
        fi
        leftovers::find_temporary_token "$file"
    done <"$WORK_DIR/found"
}

# Adds the file to $WORK_DIR/temporary if it has a temporary bootstrap token that is still valid.
# Arguments: FILE
leftovers::find_temporary_token() {
    local token claims expires now
    case $1 in
    "$BOOTSTRAP_KUBECONFIG" | "$RECOVERY_DIR/${OBSERVING_RUN:-none}/bootstrap-kubeconfig") return ;;
    esac
    printf -v now '%(%s)T' -1
    { grep -aoE 'eyJ[A-Za-z0-9_-]+\.eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+' "$1" || :; } >"$WORK_DIR/tokens"
    while read -r token; do
        claims=$(token::print_claims "$token")
        [ "$(token::print_claim sub <<<"$claims")" = "$BOOTSTRAP_ACCOUNT" ] || continue
        expires=$(token::print_claim exp <<<"$claims")
        if [ -n "$expires" ] && [ "$expires" -gt "$now" ]; then
            printf '%s\n' "${1//[^[:print:]]/?}" >>"$WORK_DIR/temporary"
        fi
    done <"$WORK_DIR/tokens"
}

# Prints the holder of the cluster lock if it is a running rescue, whose run no other Temporal server knows.
# See lock-master.sh for the format.
leftovers::print_rescue() {
    local kind renewed holder now
    [ -s "$STATE_DIR/cluster-lock" ] || return 0
    read -r kind _ renewed holder <"$STATE_DIR/cluster-lock" || return 0
    IFS=. read -r now _ </proc/uptime
    if [[ $kind == rescue && $renewed =~ ^[0-9]+$ ]] && ((now - renewed < 60)); then
        echo "$holder"
    fi
}
