# fence-etcd.sh NODE RAISED [RESTORED]: stops etcd on this master and moves its data to this run's quarantine. The
# manifest stays removed, but the real fence is the missing data, because the operator can write a manifest at any time.
# RAISED: the new cluster's initial revision. RESTORED: its cluster ID, once it is serving. Without RESTORED, a member
# that has a leader is left alone, unless its cluster is empty; with it, a member of the restored cluster is.
# uses: container etcd-gateway etcd-member etcd-stop api-server etcd-quorum etcd-empty etcd-files
node=$1 raised=$2 restored=${3:-}
expect_node "$node"
lock
refuse_late
report() { # CHANGED
    say changed "$1"
    say directory "${aside#"$root"}"
    say data "$([ -e "$aside/member" ] && echo moved || echo none)"
    end ok
}
is_of_restored() { [ -n "$restored" ] && [ "$(log_facts "$member" | fact_of cluster)" = "$restored" ]; }
# A delayed attempt must not fence a member of the new cluster.
if has_started || [ -e "$aside/released" ] || is_of_restored; then report no; fi
[ -n "$restored" ] || ! has_leader || leads_empty_cluster || precondition 'the local member has a leader: quorum has recovered'
must_move_whole
changed=no
if [ -e "$manifest" ] || [ -e "$member" ]; then changed=yes; fi

[ "$raised" = 0 ] || remember revision "$raised"
stop_etcd
if is_of_restored; then put_manifest_back; report no; fi
set_data_aside
report $changed
