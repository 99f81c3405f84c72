# survey-etcd.sh NODE member|data|all MASTERS [SNAPSHOT]: what is left of etcd on this master. `member`: its own data directory; `data`:
# also those that were set aside; `all`: also its newest snapshot, or SNAPSHOT, and the last write in the audit log. Changes nothing.
node=$1 scope=$2 masters=$3 named=${4:-}
expect_node "$node"
is() { if "$@"; then echo yes; else echo no; fi; }
for program in awk basenc dd jq ss tac; do command -v $program >/dev/null || fail "there is no $program"; done

{ ask_etcd localhost maintenance/status '{}' >"$work/status" || :; } &
# Whether anything answers for the other masters: one that refuses a connection is not off.
knock() { # NAME HOST
    local said state=silent
    if said=$(timeout 2 bash -c 'exec 5<>"/dev/tcp/$0/2380"' "${2//[][]/}" 2>&1); then state=open
    elif [[ $said == *refused ]]; then state=refused; fi
    echo "$1 $2 $state" >>"$work/peers"
}
: >"$work/peers"
while read -r name host; do knock "$name" "$host" & done < <(jq -r '.spec.containers[] | select(.name == "etcd") | .env[]
    | select(.name | endswith("_ETCD_URL_HOST")) | "\(.name) \(.value)"' "$(any_manifest)" 2>/dev/null || :)

say uptime "$(($(date +%s) - $(date -d "$(systemctl show -p UserspaceTimestamp --value)" +%s)))"
say kubelet "$(is grep -qx ActiveState=active <<<"$unit")"
say unmounted "$(is [ "$(systemctl show var-lib-etcd.mount -p LoadState,ActiveState | grep -cxE 'LoadState=loaded|ActiveState=(inactive|failed)')" = 2 ])"
say listening "$(is is_listening)"
say apiServer "$(is [ -e "$manifests/kube-apiserver-pod.yaml" ])"
say installed "$(is [ -n "$(installed_manifest)" ])"
if [ -e "$manifest" ]; then say manifest in-place; elif [ -e "$kept" ]; then say manifest held; else say manifest missing; fi
if has_started; then say run started; elif [ -e "$run_dir/aborted" ]; then say run aborted; else say run open; fi
say restoredAt "$({ find "$restores" -name '*.revision' ! -name "$CPR_RUN.*" -exec cat {} + 2>/dev/null || :; } | sort -n | tail -n1)"

directories() {
    [ ! -e "$member" ] || echo "$member"
    [ "$scope" != member ] || return 0
    # Where cpr, the etcd pod, the platform's scripts and people put them.
    { ls -td "$root"/var/lib/{etcd/*,etcd/*/member*,etcd?*/member,etcd?*/etcd/member,quarantine/*}/wal \
        "$root"/{,var/}tmp/{etcd*/,}member/wal 2>/dev/null || :; } |
        sed 's,/wal$,,' | awk -v own="$member" '$0 != own && !seen[$0]++ && ++n <= 8'
}
number=0
while read -r directory; do
    {
        echo "path ${directory#"$root"}"
        echo "bytes $(du -sbL "$directory" | cut -f1)"
        database_facts "$directory/snap/db"
        log_facts "$directory" "$masters"
        echo 'end yes'
    } >"$work/directory.$number" &
    number=$((number + 1))
done < <(directories)

# By revision, the highest first.
snapshots() {
    local file files=("$root"/home/core/{assets/,}backup/{,*/}snapshot*.db "$root"/var/lib/etcd-{recovery,auto-backup}/*/snapshot*.db)
    [ -z "$named" ] || files=("$root$named")
    { ls -td "${files[@]}" 2>/dev/null || :; } | awk 'NR <= 30' | while read -r file; do
        echo "$(database_facts "$file" | fact_of revision 0) $file"
    done | sort -rn | awk 'NR <= 4'
}
# One that is too large to be read whole within a look is verified by the first step of the plan, as every one is again.
snapshot_facts() { # FILE
    local bytes
    bytes=$(stat -Lc %s "$1")
    printf '%s\n' "path ${1#"$root"}" "bytes $bytes" "trailer $(trailer_of "$1")"
    database_facts "$1"
    if [ $((bytes % 512)) != 32 ]; then echo 'whole no'
    elif [ "$bytes" -gt 2147483648 ]; then echo 'whole unchecked'; head -c 1073741824 "$1" | heartbeat_in "$masters"
    else echo "whole $(is is_whole "$1")"; heartbeat_in "$masters" <"$1"; fi
    echo 'end yes'
}
last_write() {
    ls -t "$root"/var/log/kube-apiserver/audit*.log | awk 'NR <= 2' | xargs -r tac | grep -aE '"verb":"(update|patch|delete)"' |
        grep -aFm1 '"code":200' | jq -r .stageTimestamp
}
if [ "$scope" = all ]; then
    while read -r _ file; do
        facts=$(snapshot_facts "$file")
        number=$((number + 1))
        say "snapshot.$number" "$facts"
        [[ $facts == *$'\nwhole no'* ]] || break
    done < <(snapshots)
    say lastWrite "$(last_write 2>/dev/null || :)"
fi

wait
for file in "$work"/directory.*; do [ ! -e "$file" ] || say "${file##*/}" "$(cat "$file")"; done
say status "$(cat "$work/status")"
say peers "$(sort "$work/peers")"
end ok
