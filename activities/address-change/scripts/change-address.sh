# change-address.sh NODE run|rollback OLD NEW ETCD_HOST MANIFEST=SHA256...: replaces the address in this master's
# certificates and configuration, and restarts its control plane. ETCD_HOST is another master, or localhost if there is
# none. Prepares every file before it replaces the first.
# uses: file-changes restart kubeadm-pki etcd-files address-certificates address-member

changes::begin "$1" "$2" change-address
address::set "$3" "$4"
ETCD_HOST=$5
APPROVED_MANIFESTS=("${@:6}")
# The files to replace, and their hashes when they were read. The new content is in $WORK_DIR/new.<index>.
FILES=()
HASHES=()
# All four restart, because the last two read their kubeconfigs only at startup.
COMPONENTS=(etcd kube-apiserver kube-controller-manager kube-scheduler)

# Refuses if a manifest was edited after the approval.
require_approved_manifests() {
    local entry file
    for entry in "${APPROVED_MANIFESTS[@]}"; do
        file=$MANIFEST_DIR/${entry%=*}
        changes::is_applied "$file" || [ "$(file::sha256 "$file")" = "${entry##*=}" ] ||
            cpr::refuse "${file#"$ROOT"} has changed since the plan was made"
    done
}

# Refuses unless etcd would start as the member that the cluster is missing.
require_member() {
    local listed
    etcd::has_wal || cpr::refuse "${ETCD_DATA_DIR#"$ROOT"} has no data"
    restart::require_safe_etcd
    listed=$(etcd_files::database_facts "$ETCD_DATA_DIR/member/snap/db" | awk '$1 == "listed" { print $2 }')
    [ -n "$listed" ] || cpr::refuse "could not read the members from the database in ${ETCD_DATA_DIR#"$ROOT"}"
    if [ "$ETCD_HOST" = localhost ]; then
        [[ $listed != *$'\n'* ]] || cpr::refuse "etcd's data lists other members, but the plan is for a single master"
        return 0
    fi
    moved_member::find "$ETCD_HOST" || cpr::refuse "could not query etcd on $ETCD_HOST: $(cpr::last_error)"
    grep -qxF "$(printf %x "$MOVED_MEMBER_ID")" <<<"$listed" ||
        cpr::refuse "the data on $NODE is not that of the member that etcd on $ETCD_HOST lists"
    # etcd rejects a peer whose certificate does not name the connection's source.
    [[ "$(ip -o route get "${ETCD_HOST//[][]/}") " == *" src $NEW_ADDRESS "* ]] ||
        cpr::refuse "$NODE does not connect to $ETCD_HOST from $NEW_ADDRESS, so etcd would reject it"
}

# Succeeds if an etcd member of this cluster responds at the old address.
original_responds() {
    local host=$OLD_ADDRESS
    if [[ $host == *:* ]]; then
        host=[$host]
    fi
    etcd::request "$host" 1 version >/dev/null 2>&1
}

# Adds the file to FILES if the command, which gets it as input, prints something different.
# Arguments: FILE COMMAND...
prepare() {
    local new=$WORK_DIR/new.${#FILES[@]} hash
    hash=$(file::sha256 "$1")
    "${@:2}" <"$1" >"$new"
    if ! cmp -s "$1" "$new"; then
        changes::check "$1" "$hash"
        FILES+=("$1")
        HASHES+=("$hash")
    fi
}

# Prepares the certificate that a flag names.
# Arguments: MANIFEST FLAG CA_ROLE
prepare_certificate() {
    local file
    manifest::require "$1"
    manifest::host_path file "${POD_FLAGS[$2]:-}"
    if [ ! -f "$file" ] || [ -z "${CERT_FILES[$3]:-}" ]; then
        cpr::refuse "the certificate for --$2 in ${1#"$ROOT"}, or its CA, does not exist"
    fi
    # etcd may use one certificate for clients and peers.
    if [[ " ${FILES[*]} " != *" $file "* ]]; then
        prepare "$file" reissue::certificate "$file" "${CERT_FILES[$3]}"
    fi
}

# Like address::replace, but only in lines with one of this master's names: the address may have a new owner.
replace_in_hosts() {
    local names
    names=$(reissue::print_extension "${CERT_FILES[apiserver]}" 'Subject Alternative Name' | sed -n 's/^DNS://p')
    names=" $NODE $(<"$ROOT/proc/sys/kernel/hostname") ${names//$'\n'/ } "
    awk -v old="$OLD_ADDRESS" -v new="$NEW_ADDRESS" -v names="${names,,}" '$1 == old {
        for (i = 2; i <= NF && $i !~ /^#/; i++) if (index(names, " " tolower($i) " ")) { sub(old, new); break }
    } { print }'
}

# Sets FILES and HASHES. etcd's manifest is last, so that a diagnosis still finds an interrupted change.
prepare_all() {
    local file
    pki::find_certificates
    prepare_certificate "$API_MANIFEST" tls-cert-file ca
    prepare_certificate "$ETCD_MANIFEST" cert-file etcd-ca
    prepare_certificate "$ETCD_MANIFEST" peer-cert-file etcd-ca
    if grep -qswF "$OLD_ADDRESS" "$ROOT/etc/hosts"; then
        prepare "$ROOT/etc/hosts" replace_in_hosts
    fi
    for file in "${KUBECONFIG_ROLES[@]/#/$ROOT/etc/kubernetes/}" "$KUBELET_KUBECONFIG" "$BOOTSTRAP_KUBECONFIG" \
        "$ROOT${KUBELET_FLAGS[config]:-/var/lib/kubelet/config.yaml}" "$ROOT/var/lib/kubelet/kubeadm-flags.env" \
        "$ROOT"/etc/{default/kubelet,sysconfig/kubelet,kubernetes/kubelet.env} \
        "$ROOT"/{etc,usr/lib}/systemd/system/kubelet.service{,.d/*.conf} \
        "$MANIFEST_DIR"/{kube-scheduler,kube-controller-manager,kube-apiserver,etcd}.yaml; do
        if [ -f "$file" ] && grep -qF "$OLD_ADDRESS" "$file"; then
            prepare "$file" address::replace
        fi
    done
}

if [ "$2" = rollback ]; then
    restart::require_safe_etcd
    changes::restore
    changes::once restart-after-rollback restart::pods "${COMPONENTS[@]}"
    changes::finish 'restored the original files'
fi

require_approved_manifests
address::require_moved
pki::require_known_paths
# In the background, because an unused address only times out.
original_responds 9>&- &
probe=$!
require_member
prepare_all
if wait "$probe"; then
    cpr::refuse "an etcd member of this cluster still responds at $OLD_ADDRESS, so this machine may be a copy of $NODE"
fi
for index in "${!FILES[@]}"; do
    changes::replace "${FILES[$index]}" "${HASHES[$index]}" "$WORK_DIR/new.$index"
done
summary=$(changes::list | sed 's,.*/,,')
[ -n "$summary" ] || changes::finish "no file has the address $OLD_ADDRESS"
changes::once restart restart::pods "${COMPONENTS[@]}"
changes::finish "changed ${summary//$'\n'/, }"
