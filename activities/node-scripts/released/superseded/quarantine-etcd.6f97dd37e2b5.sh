# quarantine-etcd.sh NODE: stops etcd on this master and moves its data to this run's quarantine. Each step is
# idempotent, so the script can resume after being killed at any point. On kubeadm, etcd stays stopped.
# uses: container etcd-gateway etcd-member etcd-stop
node=$1
expect_node "$node"
lock
refuse_late
must_move_whole
report() { # CHANGED
    say changed "$1"
    say directory "${aside#"$root"}"
    say data "$([ -e "$aside/member" ] && echo moved || echo none)"
    end ok
}
if [ -e "$aside/done" ]; then
    put_manifest_back
    report no
fi
mkdir -p "$aside"
sync "${aside%/*}"
# If the data was already moved, anything now in the data directory is new and must stay.
if [ ! -e "$aside/member" ]; then
    take_manifest_out
    stop_etcd
    if [ -e "$member" ]; then
        mv -nT "$member" "$aside/member"
        [ ! -e "$member" ] || fail "${member#"$root"} was not moved"
        sync -f "$data"
        note "moved ${member#"$root"} to ${aside#"$root"}/member"
    fi
fi
put_manifest_back
: >"$aside/done"
sync "$aside/done" "$aside"
report yes
