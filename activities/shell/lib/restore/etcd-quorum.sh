# Shared by the scripts of EtcdQuorumRestore.
# uses: etcd-gateway etcd-stop

# The restored data, until etcd starts with it.
PREPARED_DIR=$QUARANTINE_DIR/restored
# State for later runs and OldMemberGuard, kept apart from the quarantine and snapshot, which users delete.
# `<run>.revision`: the initial revision of that run's cluster.
# `<run>.started`: the run has started etcd here, so it must not be rolled back.
# `<run>.pods`: each node's current and target revision of the etcd pod, according to the restored data.
RESTORES_DIR=$ROOT/var/lib/etcd-recovery/restores
# The output of platform::find_site_snapshots.
declare SITE_SNAPSHOTS

# Writes one of this run's files in RESTORES_DIR.
# Arguments: revision|started|pods TEXT
restore::record() {
    mkdir -p "${RESTORES_DIR%/*}" "$RESTORES_DIR"
    cpr::write_file "$RESTORES_DIR/$CPR_RUN.$1" "$2"$'\n'
}

# Succeeds if this run has started etcd on this node.
restore::has_started() {
    [ -e "$RESTORES_DIR/$CPR_RUN.started" ]
}

# Prints the path of the etcd manifest or its best copy, or nothing.
restore::find_manifest() {
    if [ -e "$ETCD_MANIFEST" ]; then
        echo "$ETCD_MANIFEST"
    elif [ -e "$SAVED_MANIFEST" ]; then
        echo "$SAVED_MANIFEST"
    else
        platform::last_etcd_manifest
    fi
}

# The operator counts a node as updated once a Ready pod has the target revision label. After a restore it reuses
# numbers, so a pod with a later label would make it restart the next member while this one is still down.
# observe-etcd.sh reverses this edit.
# The arguments are this node's revisions in the restored data. May point SAVED_MANIFEST to an edited copy.
# Arguments: CURRENT TARGET
restore::lower_pod_revision() {
    local label
    label=$(jq -r '.metadata.labels.revision' "$SAVED_MANIFEST") || cpr::fail "${SAVED_MANIFEST#"$ROOT"} is not JSON"
    if ! [[ $label =~ ^[0-9]+$ ]] || ! [ "$label" -gt "$1" ] || ! [ "$label" -gt "$2" ]; then
        return 0
    fi
    sed -E -e "s/$LOWERED_REVISION_LABEL/\"revision\"/" \
        -e "s/\"revision\"(: *\"[0-9]+\")/\"revision\":\"$1\",\"cpr-installed-revision\"\\1/" "$SAVED_MANIFEST" \
        >"$WORK_DIR/etcd-pod.yaml"
    SAVED_MANIFEST=$WORK_DIR/etcd-pod.yaml
    cpr::log "labeled the etcd pod of revision $label as revision $1"
}

# Moves the data to the quarantine.
# Never overwrites anything. revision.json identifies the data's cluster, so it moves with the data.
restore::quarantine_data() {
    local name
    for name in member revision.json; do
        [ -e "$ETCD_DATA_DIR/$name" ] || continue
        mv -T --backup=numbered "$ETCD_DATA_DIR/$name" "$QUARANTINE_DIR/$name"
        cpr::log "moved ${ETCD_DATA_DIR#"$ROOT"}/$name to ${QUARANTINE_DIR#"$ROOT"}"
    done
    sync -f "$ETCD_DATA_DIR"
}
