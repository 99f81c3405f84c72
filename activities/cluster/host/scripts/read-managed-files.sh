# read-managed-files.sh NODE: reports the files of an OpenShift master that differ from the node's own copies: those in
# its current MachineConfig, and the manifests in its revision directories. The worker compares the texts, and does not
# pass them on. Of a secret file, only the hash leaves the node. Read-only.
# uses: machine-config host-logs etcd-gateway

cpr::expect_node "$1"
REPORTED=0
# The key of the file that was reported last.
declare KEY

# Reports a file as "ORIGIN SHA256 MODE CHANGE_TIME file|link PATH", and sets KEY to its key.
# Arguments: ORIGIN PATH [REFERENCE_FILE]
report_file() {
    local file=$ROOT$2 state='missing 0 0' type=file one
    KEY=file.$((REPORTED++))
    if [ -f "$file" ]; then
        state="$(file::sha256 "$file") $(stat -Lc '%a %Z' "$file")"
    fi
    if [ -L "$file" ]; then
        type='link'
    fi
    cpr::report "$KEY" "$1 $state $type $2"
    if [ -n "${3:-}" ]; then
        cpr::report "$KEY.referenceHash" "$(file::sha256 "$3")"
    fi
    # Secret files are not readable by others. Manifests are not either, but only name their secrets.
    case $1 in
    managed) [[ ${MANAGED_MODES[$2]} == *[4-7] ]] || return 0 ;;
    added) [[ ${state% *} == *[4-7] ]] || return 0 ;;
    esac
    ! grep -qsE 'PRIVATE KEY|client-key-data|"auths"' -- "$file" ${3:+"$3"} || return 0
    for one in "text $file" ${3:+"reference $3"}; do
        if [ -f "${one#* }" ]; then
            cpr::report_output "$KEY.${one%% *}" head -c 262144 "${one#* }"
        fi
    done
}

# Reports each file of the MachineConfig whose content or mode differs, and the units that name it.
report_drift() {
    local path sum mode paths=("${!MANAGED_MODES[@]}")
    local -A sums=() modes=()
    while read -r sum path; do
        sums[$path]=$sum
    done < <(find -L "${paths[@]/#/$ROOT}" "$MANAGED_DIR" -maxdepth 20 -type f -exec sha256sum {} + 2>/dev/null)
    while read -r mode path; do
        modes[$path]=$mode
    done < <(stat -Lc '%a %n' -- "${paths[@]/#/$ROOT}" 2>/dev/null)
    for path in "${paths[@]}"; do
        [ "${sums[$ROOT$path]:-} ${modes[$ROOT$path]:-}" != "${sums[$MANAGED_DIR$path]} ${MANAGED_MODES[$path]}" ] || continue
        report_file managed "$path" "$MANAGED_DIR$path"
        cpr::report "$KEY.mode" "${MANAGED_MODES[$path]}"
        cpr::report "$KEY.namedBy" "$(cd "$MANAGED_DIR" && { grep -rlsF -- "$path" etc/systemd/system || :; })"
    done
}

# Reports the files that the kubelet or CRI-O reads, and that neither the MachineConfig nor one of its units writes.
report_additions() {
    local file path
    for file in "$ROOT"/etc/systemd/system/{kubelet,crio}.service.d/*.conf "$ROOT"/etc/crio/crio.conf.d/* \
        "$ROOT"/etc/{containers/registries,openshift/kubelet}.conf.d/*.conf "$ROOT"/etc/kubernetes/kubelet-{env,workaround}; do
        path=${file#"$ROOT"}
        [[ -s $file && -f $file && -z ${MANAGED_MODES[$path]:-} && $path != */20-nodenet.conf ]] || continue
        # ostree keeps the image's version of /etc in /usr/etc.
        [ "$(file::sha256 "$file")" != "$(file::sha256 "$ROOT/usr$path")" ] || continue
        if [[ $path == /etc/kubernetes/* ]] || ! grep -rqF -- "$path" "$MANAGED_DIR"; then
            report_file added "$path"
        fi
    done
}

# Reports a component's manifest, unless an installer wrote exactly this one.
# The reference is the revision that the manifest names, or else the one that was installed last.
# Arguments: COMPONENT
report_manifest() {
    local name=$1-pod.yaml copies named sum=missing copy
    mapfile -t copies < <(file::newest_first "$STATIC_POD_RESOURCES/$1"-pod-*/"$name")
    [ -f "${copies[0]:-}" ] || return 0
    if [ -f "$MANIFEST_DIR/$name" ]; then
        sum=$(sed -E "s/$LOWERED_REVISION_LABEL/\"revision\"/" "$MANIFEST_DIR/$name" | sha256sum)
    fi
    [[ $(sha256sum -- "${copies[@]}" 2>/dev/null || :) != *"${sum%% *} "* ]] || return 0
    named=$({ grep -saoE "static-pod-resources/$1-pod-[0-9]+" "$MANIFEST_DIR/$name" || :; } | sort -u)
    copy=$ROOT/etc/kubernetes/$named/$name
    [[ -n $named && -f $copy ]] || copy=${copies[0]}
    report_file revision "${MANIFEST_DIR#"$ROOT"}/$name" "$copy"
    cpr::report "$KEY.copy" "${copy#"$ROOT"}"
    if [[ $copy != */"$named/$name" && $copy != "$(printf '%s\n' "${copies[@]}" | sort -V | tail -n 1)" ]]; then
        cpr::report "$KEY.ambiguous" yes
    fi
    # OpenShift's restore scripts and its procedure for replacing a member move the manifest to these places.
    for copy in "$ROOT"/{home/core/assets/manifests-stopped,var/lib/etcd-backup}/"$name"; do
        if [[ $sum == missing && -e $copy && ! ${copies[0]} -nt $copy ]]; then
            cpr::report "$KEY.movedTo" "${copy#"$ROOT"}"
        fi
    done
}

if name=$(machine_config::name 2>"$WORK_DIR/error") && machine_config::unpack 2>"$WORK_DIR/error"; then
    cpr::report config "$name"
    cpr::report configTime "$(stat -c %Z "$MACHINE_CONFIG")"
    cpr::report_output managed printf '%s\n' "${!MANAGED_MODES[@]}"
    report_drift
    report_additions
    # Without the API, only the daemon's log shows that it has begun to write another MachineConfig.
    cpr::report lastUpdate "$({ timeout 3 journalctl -t root --since '30 days ago' -o cat -q --no-pager 2>/dev/null || :; } |
        awk '/machine-config-daemon.*Starting update from / { sub(/.*Starting update from [^ ]+ to /, ""); to = $1 }
            END { sub(/:$/, "", to); printf "%s", to }')"
elif [ -e "$MACHINE_CONFIG" ]; then
    cpr::report configError "could not be read: $(cpr::last_error "$WORK_DIR/error")"
else
    cpr::report configError 'is missing'
fi

for name in $COMPONENTS; do
    report_manifest "$name"
done
for file in "$MANIFEST_DIR"/*; do
    if [[ -f $file && ! $file =~ /(${COMPONENTS// /|})-pod\.yaml$ && -z ${MANAGED_MODES[${file#"$ROOT"}]:-} ]]; then
        report_file pod "${file#"$ROOT"}"
    fi
done
cpr::report hasEtcdData "$(cpr::yes_no etcd::has_wal)"
cpr::finish ok
