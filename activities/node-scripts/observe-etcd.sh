# observe-etcd.sh NODE [member|brief]: reports the local etcd member's responses and its files on disk; with `member`,
# only the responses. With `brief`, waits less for the other members, because one is known to be unreachable.
# Read-only, takes no lock. Returns addresses, IDs, dates, hashes and counts, never a key or any data.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership etcd-tools
node=$1 mode=${2:-}
expect_node "$node"
refuse_external_etcd
find_gateway

observe_member() {
    local shell
    grep -q $'^etcd\tCONTAINER_RUNNING\t' "$work/containers" || return 0
    shell=$(etcd_shell <"$work/containers")
    # Four seconds allow for a busy member.
    probe_member 4 status members alarms read
    say_member_responses
    # Without quorum the member reaches no peers, and the query would only time out.
    if member_responded read; then ask_reach; fi
}
# Checks which members are reachable. An unresponsive member gets four seconds, since it may only be busy. A member that
# refuses two connections is skipped, because nothing is listening.
ask_reach() {
    local url alive said seconds=4
    { jq -r '.members[].clientURLs // [] | .[]' "$work/members" |
        grep -xE 'https?://[][A-Za-z0-9./:_%-]+'; } >"$work/urls" 2>/dev/null || return 0
    : >"$work/refused"
    if [ "$mode" = brief ]; then seconds=2
    else while read -r url; do if refuses "$url"; then printf '%s\n' "$url" >>"$work/refused"; fi & done <"$work/urls"; fi
    wait
    alive=$(grep -vxFf "$work/refused" "$work/urls" | paste -sd, || :)
    echo '[]' >"$work/reach"
    if [ -n "$alive" ]; then
        endpoints=$alive in_member 8 etcdctl "--command-timeout=${seconds}s" --dial-timeout=2s -w json endpoint health \
            >"$work/reach" 2>"$work/reach-error" || say reachError "$(last_error "$work/reach-error")"
    fi
    if [ -s "$work/refused" ]; then
        said=$(jq -c --arg refused "$(cat "$work/refused")" \
            '. + ($refused | split("\n") | map({endpoint: ., health: false, error: "connection refused"}))' "$work/reach" 2>/dev/null) || said=''
    else said=$(cat "$work/reach"); fi
    say reach "$said"
}
refuses() { # URL
    local place=${1#*://} host said try
    place=${place%%/*}
    host=${place%:*}
    for try in 1 2; do
        [ $try = 1 ] || sleep 0.5
        # A separate process, so that a connection that hangs can be timed out.
        said=$(timeout 1 bash -c 'exec 5<>"/dev/tcp/$0/$1"' "${host//[][]/}" "${place##*:}" 2>&1) && return 1
        [[ $said == *': Connection refused' ]] || return 1
    done
}

if etcd_containers "$node" >"$work/containers" 2>"$work/runtime"; then
    say containers "$(cat "$work/containers")"
    results=$work/member-values observe_member &
else
    say runtimeError "$(last_error "$work/runtime")"
fi

report() {
    wait
    [ ! -e "$work/member-values" ] || cat "$work/member-values" >>"$work/values"
    end ok
}
if [ "$mode" = member ]; then report; fi

say nodeName "$node"
say nodeTime "$(date -u +%FT%T.%3NZ)"

# Uses the nearest existing parent if the directory does not exist yet.
free_below() { # DIRECTORY
    local directory=$1
    while [ ! -d "${directory:-/}" ]; do directory=${directory%/*}; done
    free_bytes "${directory:-/}"
}
bytes_at() { # FILE OFFSET COUNT: hexadecimal; fewer bytes at the end of the file
    local bytes
    bytes=$(dd if="$1" iflag=skip_bytes skip="$2" bs="$3" count=1 status=none | od -An -v -tx1) || return
    printf '%s' "${bytes//[[:space:]]/}"
}
# The two meta pages of the database, and the first record of the newest WAL file. They contain no data.
say_data_files() { # fails if a file exists but cannot be read
    local member=$data/member any_file first=missing second='' record=missing wal_files=("$wal_directory"/*.wal)
    if [ ! -d "$member" ]; then say data.state missing; return 0; fi
    any_file=$(find -L "$member" -type f -print -quit) || return
    if [ -z "$any_file" ]; then say data.state empty; return 0; fi
    if [ -f "$member/snap/db" ]; then
        first=$(bytes_at "$member/snap/db" 0 80) || return
        second=$(bytes_at "$member/snap/db" "$(getconf PAGESIZE)" 80) || return
    fi
    if has_wal; then record=$(bytes_at "${wal_files[-1]}" 0 12) || return; fi
    say data.state present
    say data.database "$first${second:+ $second}"
    say data.log "$record"
}
if [ -n "$layout_error" ] || ! say_data_files 2>"$work/data-error"; then
    say data.state unknown
    say data.error "${layout_error:-$(last_error "$work/data-error")}"
fi
if has_separate_wal; then say data.walDirectory "${wal_directory#"$root"}"; fi
say data.free "$(free_below "$data")"
say data.writable "$([ -d "$data" ] && [ -w "$data" ] && echo yes || echo no)"
say data.ownMount "$(data_is_own_mount && echo yes || echo no)"
say data.path "${data#"$root"}"
say room "$(free_below "$root/var/lib/etcd-recovery")"

# No operator reports on this member, and its pod status in the API is outdated while the member is down.
look_at_pod() {
    local id as_kubelet=() address=${etcd_flag[listen-peer-urls]%%,*}
    [ -z "${etcd_pod[joinTemplate]:-}" ] || [ -z "${etcd_flag[name]:-}" ] || say peerUrl "${etcd_flag[initial-advertise-peer-urls]:-}"
    [ -e "$manifest" ] || [ ! -e "$last_manifest" ] || say manifest.quarantined yes
    address=${address#*//} address=${address%:*} address=${address//[][]/}
    case $address in '' | 0.0.0.0 | ::) ;; *) [ -n "$(ip -o address show to "$address" || echo unknown)" ] || say missingAddress "$address" ;; esac
    if curl -q -s --noproxy '*' -m 5 -o /dev/null http://127.0.0.1:10248/healthz; then say kubelet responds; else say kubelet down; fi
    # With --anonymous-auth=false, /readyz needs a credential.
    [ ! -e "$current" ] || as_kubelet=(--cert "$current" --key "$current")
    # Without its etcd, the API server only makes the probe time out.
    if grep -q $'^etcd\tCONTAINER_RUNNING\t' "$work/containers" &&
        curl -q -gskf --noproxy '*' -m 2 -o /dev/null "${as_kubelet[@]}" "$local_api/readyz"; then say apiServer ready; fi
    say_etcd_image "$(etcd_shell <"$work/containers")"
    id=$(awk '$2 == "CONTAINER_EXITED" { print $3; exit }' "$work/containers")
    [ -z "$id" ] || say lastExit "$(cri 5 inspect "$id" | jq -r '.status | "\(.exitCode) \(.reason)"' || :)"
}
if [ "$platform" = kubeadm ]; then look_at_pod; fi

if [ -f "$manifest" ]; then
    sed -E "s/$lowered_label/\"revision\"/" "$manifest" >"$work/manifest"
    say manifest.sha256 "$(hash_of "$work/manifest")"
    # The revision label is only in the file itself. The worker parses the body and does not pass it on.
    say manifest.body "$(head -c 262144 "$work/manifest")"
fi
hashes_of_copies() {
    local copies=("$resources"/etcd-pod-*/etcd-pod.yaml) sum path
    [ -e "${copies[0]}" ] || return 0
    # Ignore copies that are pruned in the meantime.
    { sha256sum -- "${copies[@]}" 2>/dev/null || :; } | while read -r sum path; do
        path=${path%/*}
        printf '%s %s\n' "${path##*-}" "$sum"
    done
}
say manifest.copies "$(hashes_of_copies)"

certificate() { # CERTIFICATE KEY
    local certificate=$1 key=$2 said public expired=no
    if [ ! -f "$certificate" ] || [ ! -f "$key" ]; then echo missing; return; fi
    # Reads the public key and checks expiration in one call, because starting openssl is the main cost.
    said=$(openssl x509 -in "$certificate" -noout -pubkey -checkend 0 2>/dev/null) || expired=yes
    if [[ $said != *'-----END PUBLIC KEY-----'* ]]; then echo unparsable
    elif ! public=$(openssl pkey -in "$key" -pubout 2>/dev/null) || [ -z "$public" ]; then echo unparsable
    elif [[ $said != *"$public"* ]]; then echo key-mismatch
    elif [ $expired = yes ]; then echo expired
    else echo usable; fi
}
serving_cert=${etcd_cert%/*}/etcd-serving-$node.crt serving_key=${etcd_key%/*}/etcd-serving-$node.key
if [ "$platform" = kubeadm ]; then
    on_host serving_cert "${etcd_flag[cert-file]:-/etc/kubernetes/pki/etcd/server.crt}"
    on_host serving_key "${etcd_flag[key-file]:-/etc/kubernetes/pki/etcd/server.key}"
fi
describe_certificate() { local name=${1##*/}; echo "$(certificate "$@") ${name%.crt}"; }
say certificates "$(describe_certificate "$etcd_cert" "$etcd_key"; describe_certificate "$serving_cert" "$serving_key")"

# The cause of a crash is at the end of the log. Reads two etcd containers, because the newest may have just started.
last_words() {
    local id
    awk -F'\t' '($1 == "etcd" && ++etcd <= 2) || ($1 == "etcd-ensure-env-vars" && !init++) { print $3 }' "$work/containers" |
        while read -r id; do cri 5 logs --tail 100 "$id" 2>&1 || :; done
}
# At startup, a member compares its data with its peers' and exits on a mismatch. Its own data is the corrupt copy only
# if a majority disagrees with it. The number of masters comes from the manifest.
majority() {
    local masters
    masters=$({ grep -oE 'NODE_[A-Za-z0-9_]+_ETCD_NAME' "$manifest" 2>/dev/null || :; } | sort -u | wc -l)
    echo $((masters < 3 ? 99 : masters / 2 + 1))
}
# The messages that etcd 3.5, 3.6 and bbolt log for unreadable data. Lock, permission and timeout errors are not
# corruption.
signs() {
    head -c 4194304 | awk -v majority="$(majority)" '
        /already locked|permission denied|"error":"timeout"|no space left on device|too many open files/ { outside = 1 }
        !outside && /crc mismatch|failed to (open|read|repair) WAL|failed to recover (from snapshot|v3 backend|store from backend)|failed to restore mvcc store/ { corrupt = 1 }
        !outside && /failed to open (database|snapshot backend)|invalid database|failed to find database snapshot|database file .*(is corrupt|is missing|does not match with snapshot)/ { corrupt = 1 }
        /Was the raft log corrupted|state.commit [0-9]+ is out of range|failed to unmarshal mvccpb|unmarshal should never fail|read members from backend|unexpected fault address/ { corrupt = 1 }
        /panic: .*(freepages|invalid page|invalid freelist page|invalid meta pages|already freed|cannot free page|above high water mark|bucket header|free (page )?ID: |pgids not sorted|leading element count|unexpected page|assertion failed: Page|zero-length (inode|node) key)/ { corrupt = 1 }
        /found different hash values from remote peer/ { others++ }
        /found data inconsistency with peers/ { if (others >= majority) corrupt = 1; others = 0 }
        corrupt { n["dataCorrupt"]++ }
        corrupt && /crc mismatch|WAL|raft log|state.commit/ { n["walCorrupt"]++ }
        { corrupt = outside = 0 }
        /dataDir has been destroyed/ { n["dataDestroyed"]++ }
        /has already been bootstrapped|member count is unequal|tocommit\([0-9]+\) is out of range \[lastIndex\([0-9][0-9]?\)/ { n["startedEmpty"]++ }
        /[Ee]xpected .* to be [^ ]+ got / { n["addressRefused"]++ }
        /private key does not match public key|failed to find any PEM data|failed to find certificate PEM|\.(crt|key): no such file or directory|x509: malformed/ { n["certificateUnusable"]++ }
        /bad certificate|certificate has expired|certificate is valid for .*, not |certificate signed by unknown authority/ { n["certificateRejected"]++ }
        /permanently removed from the cluster/ { n["removed"]++ }
        /no space left on device/ { n["diskFull"]++ }
        END { for (name in n) print name "=" n[name] }'
}
if [ -s "$work/containers" ]; then say log "$(last_words | signs)"; else say log ''; fi

report
