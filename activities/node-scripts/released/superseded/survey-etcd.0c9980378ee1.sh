# survey-etcd.sh NODE member|data|all MASTERS [SNAPSHOT]: reports the etcd state left on this master. Read-only.
# `member`: its own data directory. `data`: also quarantined directories. `all`: also its newest snapshot, or SNAPSHOT,
# and the last write in the audit log.
# uses: container etcd-gateway etcd-member etcd-stop api-server etcd-quorum etcd-empty etcd-files etcd-snapshot etcd-compatibility
node=$1 scope=$2 masters=$3 named=${4:-}
expect_node "$node"
is() { if "$@"; then echo yes; else echo no; fi; }
for program in awk basenc dd jq ss tac; do command -v $program >/dev/null || fail "$program is not installed"; done

{ if ask_etcd localhost 4 v3/maintenance/status '{}' >"$work/status" && leads_empty_cluster; then : >"$work/empty"; fi; } &
# Probes the other masters. A master that refuses a connection is not powered off.
knock() { # NAME HOST [PORT]
    local said state=silent
    if said=$(timeout 2 bash -c 'exec 5<>"/dev/tcp/$0/$1"' "${2//[][]/}" "${3:-2380}" 2>&1); then state=open
    elif [[ $said == *refused ]]; then state=refused; fi
    echo "$1 $2 $state" >>"$work/peers"
}
: >"$work/peers"
known_peers() {
    if [ "$platform" != kubeadm ]; then
        jq -r '.spec.containers[] | select(.name == "etcd") | .env[] | select(.name | endswith("_ETCD_URL_HOST")) | "\(.name) \(.value)"' "$(any_manifest)"
        return
    fi
    # kubeadm's manifest lists only the members that existed when this one joined.
    { tr , '\n' <<<"${etcd_flag[initial-cluster]:-}"; database_facts "$member/snap/db" | grep -oE '"peerURLs":\["[^"]+' || :; } |
        sed -nE 's,.*https?://([][A-Za-z0-9.:_-]+):([0-9]+)/?$,peer \1 \2,p' | sort -u
}
while read -r name host port; do knock "$name" "$host" "$port" & done < <(known_peers 2>/dev/null || :)
if [ "$platform" = kubeadm ]; then
    say peerUrl "${etcd_flag[initial-advertise-peer-urls]:-}"
    say walDirectory "${etcd_flag[wal-dir]:-}"
    say forcesNewCluster "$(is grep -qsE -- "^[^#]*--force-new-cluster([\"' ]|=[^fF0]|$)" "$(any_manifest)")"
fi
say memberDirectory "${member#"$root"}"

mount_unit() { local path=${data#"$root"/}; path=${path//-/\\x2d}; echo "${path//\//-}.mount"; }
say uptime "$(($(date +%s) - $(date -d "$(systemctl show -p UserspaceTimestamp --value)" +%s)))"
say kubelet "$(is grep -qx ActiveState=active <<<"$unit")"
say unmounted "$(is [ "$(systemctl show "$(mount_unit)" -p LoadState,ActiveState | grep -cxE 'LoadState=loaded|ActiveState=(inactive|failed)')" = 2 ])"
say listening "$(is is_listening)"
say apiServer "$(is [ -e "$api_manifest" ])"
say installed "$(is [ -n "$(if [ "$platform" = kubeadm ]; then any_manifest; else installed_manifest; fi)" ])"
if [ -e "$manifest" ]; then say manifest in-place; elif [ -e "$kept" ]; then say manifest held; else say manifest missing; fi
if has_started; then say run started; elif [ -e "$run_dir/aborted" ]; then say run aborted; else say run open; fi
say restoredAt "$({ find "$restores" -name '*.revision' ! -name "$CPR_RUN.*" -exec cat {} + 2>/dev/null || :; } | sort -n | tail -n1)"

directories() {
    [ ! -e "$member" ] || echo "$member"
    [ "$scope" != member ] || return 0
    # Where cpr, the etcd pod, the platform's scripts and administrators move data directories.
    newest_first "$data"{/*,/*/member*,?*/member*,?*/etcd/member}/wal "$root"/var/lib/{etcd/member,etcd?*/member*,quarantine/*}/wal \
        "$root"/{,var/}tmp/{etcd*/,}member/wal |
        sed 's,/wal$,,' | awk -v own="$member" '$0 != own && !seen[$0]++ && ++n <= 8'
}
# Files too large to read during an observation are checked by the plan's first step, which rechecks every file.
is_small() { [ "$(stat -Lc %s "$1")" -le 2147483648 ]; }
compatibility_facts() { # DATABASE
    is_small "$1" || return 0
    if required_keys "$1"; then echo 'keys checked'; fi
    echo "release $(release_of "$1")"
}
database_details() { # DIRECTORY
    local database=$1/snap/db
    [ "$scope" = all ] && [ -f "$database" ] || return 0
    echo "databaseBytes $(stat -Lc %s "$database")"
    read_until heartbeat database_heartbeat "$database" "$masters" | sed 's/^heartbeat/databaseHeartbeat/'
    # There is time for only one quarantined directory: the newest.
    if [ "$1" = "$newest_aside" ]; then compatibility_facts "$database"; fi
}
number=0 newest_aside=''
while read -r directory; do
    [ "$directory" = "$member" ] || newest_aside=${newest_aside:-$directory}
    {
        echo "path ${directory#"$root"}"
        echo "bytes $(du -sbL "$directory" | cut -f1)"
        database_facts "$directory/snap/db"
        if is_empty_database "$directory/snap/db"; then echo 'empty yes'; fi
        database_details "$directory"
        log_facts "$directory" "$masters"
        echo 'end yes'
    } >"$work/directory.$number" &
    number=$((number + 1))
done < <(directories)

# Highest revision first.
snapshots() {
    local file files=("$root"/home/core/{assets/,}backup/{,*/}snapshot*.db "$root"/var/lib/etcd-{recovery,auto-backup}/*/snapshot*.db)
    [ "$platform" != kubeadm ] || files+=({"$data","$data"-backup*,"$root"/{backup,opt/backup,var/backups,root}}/{,*/}*.db)
    [ -z "$named" ] || files=("$root$named")
    newest_first "${files[@]}" | awk '!seen[$0]++ && ++n <= 30' | while read -r file; do
        echo "$(database_facts "$file" | fact_of revision 0) $file"
    done | sort -rn | awk 'NR <= 4'
}
snapshot_facts() { # FILE
    local bytes comparing
    bytes=$(stat -Lc %s "$1")
    printf '%s\n' "path ${1#"$root"}" "bytes $bytes" "trailer $(trailer_of "$1")"
    database_facts "$1"
    if is_empty_database "$1"; then echo 'empty yes'; fi
    if [ $((bytes % 512)) != 32 ]; then echo 'whole no'
    else
        compatibility_facts "$1" >"$work/compatibility" & comparing=$!
        if is_small "$1"; then echo "whole $(is trailer_matches "$1")"; else echo 'whole unchecked'; fi
        database_heartbeat "$1" "$masters" || tail -c 2147483648 "$1" | heartbeat_in "$masters"
        wait "$comparing"
        cat "$work/compatibility"
    fi
    echo 'end yes'
}
last_write() {
    with_rotated "$(audit_logs | awk 'NR == 1')" | awk 'NR <= 2' | xargs -r tac | grep -aE '"verb":"(update|patch|delete)"' |
        grep -aFm1 '"code":200' | jq -r .stageTimestamp
}
# A restore needs both the kubelet and the runtime to start etcd. If merely busy, they respond within these timeouts.
find_stalled() {
    local code=0
    curl -q -s --noproxy '*' -m 15 -o /dev/null http://127.0.0.1:10248/healthz || code=$?
    if ! cri 15 ps -q >/dev/null; then echo runtime; elif [ "$code" = 28 ]; then echo kubelet; fi
}
if [ "$scope" = all ]; then
    find_stalled >"$work/stalled" &
    while read -r _ file; do
        facts=$(snapshot_facts "$file")
        number=$((number + 1))
        say "snapshot.$number" "$facts"
        [[ $facts == *$'\nwhole no'* || $facts == *$'\nempty yes'* ]] || break
    done < <(snapshots)
    say arbiter "$(is grep -q 'node-labels=[^ ]*node-role.kubernetes.io/arbiter' < <(systemctl show kubelet -p ExecStart))"
    say clientCertificate "$(is has_client_certificate)"
    say encryptionKeys "$(configured_keys)"
    say images "$(static_pod_images | sha256sum | cut -c1-12)"
    say lastWrite "$(last_write 2>/dev/null || :)"
fi

wait
for file in "$work"/directory.*; do [ ! -e "$file" ] || say "${file##*/}" "$(cat "$file")"; done
[ ! -s "$work/stalled" ] || say stalled "$(<"$work/stalled")"
say status "$(cat "$work/status")"
say empty "$(is [ -e "$work/empty" ])"
say peers "$(sort "$work/peers")"
end ok
