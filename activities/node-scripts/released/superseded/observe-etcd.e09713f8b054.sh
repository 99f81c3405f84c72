# observe-etcd.sh NODE [member|brief]: reports the local etcd member's responses and its files on disk; with `member`,
# only the responses. With `brief`, waits less for the other members, because one is known to be unreachable.
# Read-only, takes no lock. Returns addresses, IDs, dates, hashes and counts, never a key or any data.
# uses: container etcd-gateway etcd-member
node=$1 mode=${2:-}
expect_node "$node"
refuse_external_etcd
find_gateway

# The queries run in parallel, because without quorum all but the first time out. Four seconds allow for a busy member.
# Each response is printed in one short write, so responses do not interleave in the pipe. The builtin printf would write
# line by line. Partial responses are ignored.
read -r -d '' questions <<'SH' || :
ask() {
    name=$1
    shift
    said=$({
        error=$(etcdctl --command-timeout=4s --dial-timeout=2s -w json "$@" 2>&1 >&3)
        printf '\n@@end %s %s %s\n' "$name" "$?" "${error##*
}" >&3
    } 3>&1)
    env printf '@@ask %s\n%s\n' "$name" "$said"
}
ask status endpoint status &
ask read get health --keys-only &
ask members member list &
ask alarms alarm list &
wait
SH
ask_questions() {
    if [ "$platform" != kubeadm ]; then in_member 13 sh -c "$questions"; return; fi
    # The image has no shell, so this one runs the queries. Only a pipe keeps their responses apart.
    # shellcheck disable=SC2317,SC2329 # called by the queries
    etcdctl() { in_member 10 etcdctl "$@"; }
    (eval "$questions") | cat
}
ask_member() {
    local shell
    # The etcdctl container keeps running when etcd is down, and would wait eight seconds for no usable result.
    grep -q $'^etcd\tCONTAINER_RUNNING\t' "$work/containers" || return 0
    shell=$(etcd_shell <"$work/containers")
    if [ -z "$shell" ]; then echo 'neither the etcdctl nor the etcd container is running' >"$work/member-error"; return; fi
    ask_questions >"$work/member" 2>"$work/member-error" || :
    # Without quorum the member reaches no peers, and the query would only time out.
    if grep -q '^@@end read 0 ' "$work/member"; then ask_reach; fi
}
# Checks which members are reachable. An unresponsive member gets four seconds, since it may only be busy. A member that
# refuses two connections is skipped, because nothing is listening.
ask_reach() {
    local url alive code=0 said seconds=4
    { sed -n '/^@@ask members$/{n;p}' "$work/member" | jq -r '.members[].clientURLs // [] | .[]' |
        grep -xE 'https?://[][A-Za-z0-9./:_%-]+'; } >"$work/urls" 2>/dev/null || return 0
    : >"$work/refused"
    if [ "$mode" = brief ]; then seconds=2
    else while read -r url; do if refuses "$url"; then printf '%s\n' "$url" >>"$work/refused"; fi & done <"$work/urls"; fi
    wait
    alive=$(grep -vxFf "$work/refused" "$work/urls" | paste -sd, || :)
    echo '[]' >"$work/reach"
    if [ -n "$alive" ]; then
        endpoints=$alive in_member 8 etcdctl "--command-timeout=${seconds}s" --dial-timeout=2s -w json endpoint health \
            >"$work/reach" 2>>"$work/member-error" || code=$?
    fi
    if [ -s "$work/refused" ]; then
        said=$(jq -c --arg refused "$(cat "$work/refused")" \
            '. + ($refused | split("\n") | map({endpoint: ., health: false, error: "connection refused"}))' "$work/reach" 2>/dev/null) || said=''
    else said=$(cat "$work/reach"); fi
    printf '\n@@ask reach\n%s\n\n@@end reach %s %s\n' "$said" "$code" "$(last_error "$work/member-error")" >>"$work/member"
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

: >"$work/member"; : >"$work/member-error"
if etcd_containers "$node" >"$work/containers" 2>"$work/runtime"; then
    say containers "$(cat "$work/containers")"
    ask_member &
else
    say runtimeError "$(last_error "$work/runtime")"
fi

say_member() {
    wait
    say member "$(head -c 1048576 "$work/member")"
    say memberError "$([ ! -s "$work/member-error" ] || last_error "$work/member-error")"
    end ok
}
if [ "$mode" = member ]; then say_member; fi

say nodeName "$node"
say nodeTime "$(date -u +%FT%T.%3NZ)"

# Uses the nearest existing parent if the directory does not exist yet.
free_below() { # DIRECTORY
    local directory=$1
    while [ ! -d "${directory:-/}" ]; do directory=${directory%/*}; done
    free_bytes "${directory:-/}"
}
bytes_at() { # FILE OFFSET COUNT: hexadecimal
    local said
    said=$(od -An -v -tx1 -j "$2" -N "$3" "$1" 2>/dev/null) || :
    printf '%s' "${said//[[:space:]]/}"
}
look_at_data() {
    local member=$data/member wal
    if [ ! -d "$member" ]; then say data.state missing
    elif [ -z "$(find "$member" -xdev -type f -print -quit)" ]; then say data.state empty
    else say data.state present; fi
    say data.free "$(free_below "$data")"
    say data.writable "$([ -d "$data" ] && [ -w "$data" ] && echo yes || echo no)"
    say data.ownMount "$(data_is_own_mount && echo yes || echo no)"
    # The two meta pages, one of which must be intact. They contain counts and checksums, no data.
    if [ -f "$member/snap/db" ]; then
        say data.database "$(bytes_at "$member/snap/db" 0 80) $(bytes_at "$member/snap/db" "$(getconf PAGESIZE)" 80)"
    else
        say data.database missing
    fi
    wal=$({ find "$member/wal" -maxdepth 1 -name '*.wal' 2>/dev/null || :; } | sort | tail -n1)
    say data.log "$(if [ -n "$wal" ]; then bytes_at "$wal" 0 12; else echo missing; fi)"
}
look_at_data
say data.path "${data#"$root"}"
say room "$(free_below "$root/var/lib/etcd-recovery")"

# No operator reports on this member, and its pod status in the API is outdated while the member is down.
look_at_pod() {
    local id as_kubelet=() address=${etcd_flag[listen-peer-urls]%%,*}
    [ -z "${etcd_flag[initial-cluster]:-}" ] || [ -z "${etcd_flag[name]:-}" ] || say peerUrl "${etcd_flag[initial-advertise-peer-urls]:-}"
    [ -e "$manifest" ] || [ ! -e "$last_manifest" ] || say manifest.quarantined yes
    address=${address#*//} address=${address%:*} address=${address//[][]/}
    case $address in '' | 0.0.0.0 | ::) ;; *) [ -n "$(ip -o address show to "$address" || echo unknown)" ] || say missingAddress "$address" ;; esac
    if curl -q -s --noproxy '*' -m 5 -o /dev/null http://127.0.0.1:10248/healthz; then say kubelet responds; else say kubelet down; fi
    # With --anonymous-auth=false, /readyz needs a credential.
    [ ! -e "$current" ] || as_kubelet=(--cert "$current" --key "$current")
    # Without its etcd, the API server only makes the probe time out.
    if grep -q $'^etcd\tCONTAINER_RUNNING\t' "$work/containers" &&
        curl -q -gskf --noproxy '*' -m 2 -o /dev/null "${as_kubelet[@]}" "$local_api/readyz"; then say apiServer ready; fi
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

say_member
