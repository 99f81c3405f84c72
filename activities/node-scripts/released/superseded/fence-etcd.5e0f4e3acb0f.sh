# fence-etcd.sh NODE RAISED [RESTORED]: stops etcd on this master and moves its data into the quarantine of this run. The manifest stays
# out, but the fence is that there is no data: the operator may write a manifest at any time. RAISED: the revision at which the new
# cluster begins. RESTORED: its id, once it serves. Before that a member with a leader is left alone; after it, one of that cluster.
node=$1 raised=$2 restored=${3:-}
expect_node "$node"
lock
refuse_late
report() { # CHANGED
    say changed "$1"
    say data "$([ -e "$aside/member" ] && echo moved || echo none)"
    end ok
}
is_of_restored() { [ -n "$restored" ] && [ "$(log_facts "$member" | fact_of cluster)" = "$restored" ]; }
# An attempt that comes late must not take a member from the new cluster.
if has_started || [ -e "$aside/released" ] || is_of_restored; then report no; fi
[ -n "$restored" ] || ! has_leader || precondition 'its member has a leader: the quorum is back'
must_move_whole
changed=no
if [ -e "$manifest" ] || [ -e "$member" ]; then changed=yes; fi

[ "$raised" = 0 ] || remember revision "$raised"
stop_etcd
if is_of_restored; then put_manifest_back; report no; fi
set_data_aside
report $changed
