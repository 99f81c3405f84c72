# For scripts that turn a blank machine into a master. Their arguments start with MACHINE, which stands for:
# NODE MACHINE_ID DATA_DIR WAL_DIR CERTIFICATES_DIR
# uses: machine-identity

# Kept with the files of scripted runbooks.
RUN_DIR=$ROOT/var/lib/cpr-runbooks/$CPR_RUN
# kubeadm's certificatesDir.
declare CERTIFICATES_DIR
# The static pods that kubeadm writes.
CONTROL_PLANE_MANIFESTS=("$MANIFEST_DIR"/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml)

# Sets the paths that a master reads from its manifests.
# Arguments: MACHINE
blank::set_layout() {
    [[ $3 == /?* && $4 == /?* && $5 == /?* ]] || cpr::refuse "invalid directories: '$3', '$4' and '$5'"
    NODE=$1
    ETCD_DATA_DIR=$ROOT$3
    ETCD_WAL_DIR=$ROOT$4
    CERTIFICATES_DIR=$ROOT$5
}

# Checks that this is the approved machine, and takes its lock.
# Arguments: MACHINE
blank::begin() {
    blank::set_layout "$@"
    machine::read_id
    [ "$MACHINE_ID" = "$2" ] || cpr::refuse 'the machine at this address is not the one in the plan'
    cpr::lock
    mkdir -p "$RUN_DIR"
}

# Prints what shows that this machine belongs to a cluster or may hold etcd data, one line each.
blank::list_state() {
    local path
    for path in "${CONTROL_PLANE_MANIFESTS[@]}" "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG" "$KUBELET_CERT" \
        "$ROOT/etc/kubernetes/admin.conf" "$CERTIFICATES_DIR"/{ca,etcd/ca}.{crt,key}; do
        if [ -e "$path" ]; then
            echo "${path#"$ROOT"} exists"
        fi
    done
    for path in "$ETCD_DATA_DIR" "$ETCD_WAL_DIR" "$ROOT/var/lib/etcd"; do
        if [ -e "$path" ] && [ -n "$(find -H "$path" -not -type d -print -quit || echo unreadable)" ]; then
            echo "${path#"$ROOT"} is not empty"
        elif findmnt --tab-file "$ROOT/etc/fstab" --mountpoint "${path#"$ROOT"}" >/dev/null 2>&1 &&
            ! mountpoint -q "$path"; then
            echo "${path#"$ROOT"} is in /etc/fstab, but is not mounted"
        fi
    done | sort -u
}

# Refuses unless the machine is blank, or was when this run first changed it. Only then may a rollback delete anything.
blank::claim() {
    local state
    cpr::refuse_if_aborted
    [ ! -e "$RUN_DIR/claimed" ] || return 0
    state=$(blank::list_state)
    [ -z "$state" ] || cpr::refuse "the machine is no longer blank: ${state//$'\n'/; }"
    cpr::write_file "$RUN_DIR/claimed" ''
}

# Blocks delayed attempts. Exits if there is nothing to roll back, or if the machine has become a master.
blank::begin_rollback() {
    cpr::write_file "$RUN_DIR/aborted" ''
    [ -e "$RUN_DIR/claimed" ] || blank::finish 'nothing was changed, so there is nothing to roll back'
    if [ -e "$RUN_DIR/serving" ]; then
        cpr::report kept yes
        blank::finish 'the change stays, because the machine is now a master'
    fi
}

# Deletes the etcd data that this run has created. The directories may be mount points.
blank::delete_etcd_data() {
    rm -rf "${ETCD_DATA_DIR:?}/member" "${ETCD_WAL_DIR:?}"/*.{wal,tmp}
}

# Reports what the script did, and exits.
# Arguments: SENTENCE
blank::finish() {
    cpr::log "$1"
    cpr::report output "$1"
    cpr::finish ok
}
