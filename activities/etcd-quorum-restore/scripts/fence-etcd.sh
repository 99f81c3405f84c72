# fence-etcd.sh NODE RAISED [RESTORED]: stops etcd on this master and moves its data to this run's quarantine. The
# manifest stays removed, but the real fence is the missing data, because the operator can write a manifest at any time.
# RAISED: the new cluster's initial revision. RESTORED: its cluster ID, once it is serving. Without RESTORED, a member
# that has a leader is left alone, unless its cluster is empty; with it, a member of the restored cluster is.
# uses: etcd-membership etcd-quorum etcd-empty etcd-wal

NODE=$1
raised=$2
RESTORED=${3:-}
cpr::expect_node "$NODE"
etcd::lock_data
cpr::refuse_if_aborted

# Reports the result and exits.
# Arguments: CHANGED
finish() {
    cpr::report changed "$1"
    cpr::report directory "${QUARANTINE_DIR#"$ROOT"}"
    if [ -e "$QUARANTINE_DIR/member" ]; then
        cpr::report data moved
    else
        cpr::report data none
    fi
    cpr::finish ok
}

# Succeeds if the local member, or else its WAL, has the cluster ID RESTORED.
belongs_to_restored_cluster() {
    [ -n "$RESTORED" ] || return 1
    member::probe 4 status
    if member::responded status; then
        [ "$(member::cluster_id)" = "$RESTORED" ]
    else
        [ "$(etcd_files::wal_facts "$MEMBER_DIR" | etcd_files::fact cluster)" = "$RESTORED" ]
    fi
}

# A delayed attempt must not fence a member of the new cluster.
if restore::has_started || [ -e "$QUARANTINE_DIR/released" ] || belongs_to_restored_cluster; then
    finish no
fi
if [ -z "$RESTORED" ] && member::has_leader && ! etcd::leads_empty_cluster; then
    cpr::refuse 'the local member has a leader: quorum has recovered'
fi
etcd::require_movable_data
changed=no
if [ -e "$ETCD_MANIFEST" ] || [ -e "$MEMBER_DIR" ]; then
    changed=yes
fi

if [ "$raised" != 0 ]; then
    restore::record revision "$raised"
fi
etcd::stop
if belongs_to_restored_cluster; then
    etcd::restore_manifest
    finish no
fi
restore::quarantine_data
finish $changed
