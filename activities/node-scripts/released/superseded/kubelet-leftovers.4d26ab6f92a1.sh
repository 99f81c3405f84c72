# For observe-kubelet.sh: files that runs have left on this node, including credentials that must not remain.

# Lists the directories of earlier runs with shell builtins only, because a node may have many. A directory that records
# its run's outcome is only a backup.
runs() {
    local directory name word file restarts quarantined
    for directory in "$recovery"/*/; do
        directory=${directory%/} name=${directory##*/}
        [[ $name =~ ^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$ ]] && [ ! -L "$directory" ] && [ -d "$directory" ] || continue
        word='' restarts=0 quarantined=0
        if [ -e "$directory/concluded" ]; then read -r word <"$directory/concluded" || :; fi
        for file in "$directory"/restart-*; do if [[ $file =~ /restart-[0-9]+$ ]]; then restarts=$((restarts + 1)); fi; done
        for file in "$directory"/quarantine/*/*; do if [ -e "$file" ] || [ -L "$file" ]; then quarantined=$((quarantined + 1)); fi; done
        printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$name" "${word//[^[:alpha:] ]/?}" "$([ -e "$directory/aborted" ] && echo yes || echo no)" \
            "$(holds_present "$directory/installed" && echo yes || echo no)" "$restarts" "$quarantined"
    done
}
holds_present() { # FILE; present is the hash of the current bootstrap kubeconfig
    local line
    [ -e "$1" ] || return 1
    while read -r line; do [ "$line" != "$present" ] || return 0; done <"$1"
    return 1
}
half_written() {
    local file name
    for file in "$recovery"/.*.unfinished.*; do
        name=${file##*/.} name=${name%.unfinished.*}
        if [ -e "$file" ]; then printf '%s\t%s\n' "$name" "${file#"$root"}"; fi
    done
    for file in "$bootstrap".cpr-* "$kubeconfig".cpr-* "$pki"/*.cpr-*; do if [ -e "$file" ]; then printf '%s\t%s\n' "${file##*.cpr-}" "${file#"$root"}"; fi; done
    for file in "$recovery"/*/restart-*.new "$recovery"/*/concluded.new; do
        name=${file%/*}
        if [ -e "$file" ]; then printf '%s\t%s\n' "${name##*/}" "${file#"$root"}"; fi
    done
    # Partial etcd snapshots: in the data directory, where they fill etcd's disk, and in the recovery directory.
    for file in "$data"/.cpr-snapshot-*; do
        name=${file##*/.cpr-snapshot-}
        if [ -e "$file" ]; then printf '%s\t%s\n' "${name%.*}" "${file#"$root"}"; fi
    done
    for file in "$root"/var/lib/etcd-recovery/*/.snapshot.*; do
        name=${file%/*}
        if [ -e "$file" ]; then printf '%s\t%s\n' "${name##*/}" "${file#"$root"}"; fi
    done
}
# Lists what etcd recoveries keep on purpose: kind, run, path, bytes, modification time, whether it has the only copy of
# the etcd manifest, and whether it contains any data.
kept_of_etcd() {
    local path kind run placed content bytes at archives=0
    for path in "$data"{-,/}quarantine-* "$data"/member-removed-archive-* "$root"/var/lib/etcd-recovery/*; do
        [ ! -L "$path" ] && [ -d "$path" ] || continue
        placed=in content=data kind=snapshot run=${path##*/}
        case $path in
        "$data"[-/]quarantine-*)
            kind=quarantine run=${path#"$data"[-/]quarantine-}
            compgen -G "$path/member*/*" >/dev/null || [ -d "$path/restored/member" ] || content=empty
            [ ! -e "$path/${manifest##*/}" ] || [ -e "$manifest" ] || placed=out ;;
        # The operator's pod archives a removed member's data, repeatedly if the member cannot join.
        */member-removed-archive-*)
            archives=$((archives + 1)) kind=archive run=none
            [ "$archives" -le 20 ] || continue ;;
        # Includes snapshots that were superseded after an hour. A directory without one has only markers or partial
        # files.
        *) compgen -G "$path/snapshot*.db" >/dev/null || continue ;;
        esac
        [[ $run =~ ^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$ ]] || continue
        bytes=$(du -sxB1 --apparent-size "$path" 2>/dev/null || :) at=$(stat -c %Y "$path" 2>/dev/null || :)
        # The directory was just deleted.
        [ -n "$bytes" ] && [ -n "$at" ] || continue
        printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$kind" "$run" "${path#"$root"}" "${bytes%%$'\t'*}" "$at" "$placed" "$content"
    done
}

# Writes credentials that must not be left behind to $work/admin and $work/temporary: system:masters certificates under
# the kubelet's directories, in backups or in the bootstrap kubeconfig; and unexpired temporary node-bootstrapper tokens
# outside the bootstrap kubeconfig, which is checked separately. Other tokens are ignored, as is RUN's own backup of the
# old bootstrap kubeconfig.
scan() {
    local file note seen=0
    : >"$work/admin"; : >"$work/temporary"
    # A partial file from cpr always counts, whatever it contains.
    for file in "$bootstrap".cpr-*; do [ ! -e "$file" ] || printf '%s\n' "${file//[^[:print:]]/?}" >>"$work/temporary"; done
    if [ "$admins" = none ]; then
        for file in "${with_token[@]}"; do find_temporary "$file"; done
        return
    fi
    { candidates -print0 | xargs -0r grep -lZaE 'BEGIN (TRUSTED |X509 )?CERTIFICATE|client-certificate-data|eyJ[A-Za-z0-9_-]+\.eyJ'; } >"$work/found" 2>"$work/unread" || :
    # A file that has disappeared is not a leftover, but an unreadable file may be.
    if grep -qv 'No such file or directory' "$work/unread"; then echo 'some files could not be read, so not all were checked' >>"$work/admin"; fi
    while IFS= read -rd '' file; do
        seen=$((seen + 1))
        if [ "$seen" -gt 300 ]; then echo "more than 300 files with certificates: not all were checked" >>"$work/admin"; break; fi
        if holds_admin "$file"; then
            case $found in *read) note=' (a certificate that cannot be read)' ;; *) note='' ;; esac
            printf '%s%s\n' "${file//[^[:print:]]/?}" "$note" >>"$work/admin"
        fi
        find_temporary "$file"
    done <"$work/found"
}
find_temporary() { # FILE
    local token claims expires now
    case $1 in "$bootstrap" | "$recovery/${own_run:-none}/bootstrap-kubeconfig") return ;; esac
    printf -v now '%(%s)T' -1
    { grep -aoE 'eyJ[A-Za-z0-9_-]+\.eyJ[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+' "$1" || :; } >"$work/tokens"
    while read -r token; do
        claims=$(claims_of "$token")
        [ "$(claim sub <<<"$claims")" = "$bootstrapper" ] || continue
        expires=$(claim exp <<<"$claims")
        if [ -n "$expires" ] && [ "$expires" -gt "$now" ]; then printf '%s\n' "${1//[^[:print:]]/?}" >>"$work/temporary"; fi
    done <"$work/tokens"
}
