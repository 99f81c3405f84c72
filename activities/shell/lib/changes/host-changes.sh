# Reports the tracked files and their earlier versions, which activities/host/changes/ compares. Read-only.
# Of a secret file, only its hash and its public parts leave the node.
# uses: record-store container machine-config

# The role of each file and copy to report, by path.
declare -A REPORTED_ROLES=()
# The original of each copy that differs from it.
declare -A CHANGED_ORIGINALS=()
# The program of comparison::report_encryption, defined below.
declare MASK_WORDS_AWK

# Reports everything, or else why that failed. The rest of the observation is useful without it.
# Arguments: RUNTIME_UNIT
comparison::report() {
    comparison::collect "$1" 2>"$WORK_DIR/changes-errors" &
    if wait $!; then
        cat "$WORK_DIR/changes" >>"$WORK_DIR/values"
    else
        cpr::report changes.error "$(cpr::last_error "$WORK_DIR/changes-errors")"
    fi
}

# Runs in the background, and collects its results in $WORK_DIR/changes.
# Arguments: RUNTIME_UNIT
comparison::collect() {
    local key path state tracked='' RESULTS_FILE=$WORK_DIR/changes
    tracked::find_all "$1"
    tracked::print_machine >"$WORK_DIR/facts.machine" &
    for key in kubelet runtime; do
        tracked::print_version "$key" "${UNIT_BINARIES[$key]}" --version >"$WORK_DIR/facts.$key" &
    done
    comparison::print_packages >"$WORK_DIR/packages" 2>/dev/null &
    record::load
    for key in "${!TRACKED_ROLES[@]}" "${!RECORDED_ROLES[@]}"; do
        comparison::include "${key#* }" "${TRACKED_ROLES[$key]:-${RECORDED_ROLES[$key]}}"
    done
    tracked::measure "${!REPORTED_ROLES[@]}"
    for key in "${!TRACKED_ROLES[@]}"; do
        tracked+="file ${key%% *} ${TRACKED_ROLES[$key]} ${FILE_STATES[${key#* }]} ${key#* }"$'\n'
    done
    for key in "${!RECORDED_STATES[@]}"; do
        path=${key#* }
        state=${RECORDED_STATES[$key]}
        if [[ $state == *-* && ${state%%-*} != "${FILE_STATES[$path]%%-*}" ]]; then
            comparison::include "$RECORD_DIR/files/$state" "${REPORTED_ROLES[$path]}"
            CHANGED_ORIGINALS["$RECORD_DIR/files/$state"]=$path
        fi
    done
    comparison::report_backups
    comparison::report_files
    comparison::report_encryption
    if tracked::is_generated; then
        cpr::report changes.generated yes
        cpr::report changes.machineConfig "$(stat -c %Y "$MACHINE_CONFIG" || :)"$'\n'"$(machine_config::name || :)"
    elif [[ -n $RECORD_NAME || ${#CHANGED_ORIGINALS[@]} != 0 ]]; then
        comparison::report_usage
    fi
    if [ -e "$LAST_ETCD_MANIFEST" ]; then
        cpr::report changes.etcdStopped yes
    fi
    cpr::report changes.generation "$RECORD_NAME"
    cpr::report changes.copies "$RECORD_DIR/files"
    cpr::report changes.damage "$RECORD_DAMAGE"
    cpr::report changes.incomplete "$TRACKING_ERROR"
    cpr::report_output changes.recorded printf '%s\n' "${RECORD_LINES[@]}"
    cpr::report changes.certificateTimes "$(stat -c %Z -- "$KUBELET_PKI"/* 2>/dev/null || :)"
    cpr::report changes.zone "$(unset TZ && exec date +%:z)"
    wait
    cpr::report_file changes.packages "$WORK_DIR/packages"
    cpr::report changes.current "$tracked$(exec cat "$WORK_DIR"/facts.*)"
}

# Adds a file to the report. If it has several roles, a secret one wins.
# Arguments: PATH ROLE
comparison::include() {
    tracked::is_secret "${REPORTED_ROLES[$1]:-}" || REPORTED_ROLES[$1]=$2
}

# Reports the newest copy that `kubeadm upgrade` made of each file.
comparison::report_backups() {
    local copy original number=0
    local -A newest=()
    for copy in "$ROOT"/etc/kubernetes/tmp/kubeadm-{backup-manifests,kubelet-config}*/*.yaml; do
        original=${MANIFEST_DIR#"$ROOT"}/${copy##*/}
        if [[ $copy == */config.yaml ]]; then
            original=/var/lib/kubelet/config.yaml
        fi
        if [[ -f $copy && ! -L $copy && ! ${newest[$original]:-} -nt $copy ]]; then
            newest[$original]=$copy
        fi
    done
    for original in "${!newest[@]}"; do
        copy=${newest[$original]#"$ROOT"}
        if [ -n "${REPORTED_ROLES[$original]:-}" ] && record::is_private "$ROOT${copy%/*}"; then
            tracked::measure "$copy"
            comparison::include "$copy" "${REPORTED_ROLES[$original]}"
            CHANGED_ORIGINALS[$copy]=$original
            cpr::report "changes.backup.$((number++))" "$original"$'\n'"$copy"
        fi
    done
}

# Reports "STATE TIME file|link PATH" for each file, and as much of its content as may leave the node.
comparison::report_files() {
    local path key type number=0 bytes=0
    # A wrong flag or a misplaced file can give a secret any role.
    local secret='PRIVATE KEY|client-key-data|kind"?: *"?(Config|EncryptionConfig(uration)?|Secret)[^A-Za-z]'
    for path in "${!REPORTED_ROLES[@]}"; do
        key=changes.file.$((number++))
        type='file'
        if [ -L "$ROOT$path" ]; then
            type='link'
        fi
        cpr::report "$key" "${FILE_STATES[$path]} ${FILE_TIMES[$path]:-0} $type $path"
        [[ ${FILE_STATES[$path]} == *-* ]] || continue
        if ! tracked::is_secret "${REPORTED_ROLES[$path]}"; then
            file::read "$ROOT$path"
            if [[ ! $FILE_TEXT =~ $secret ]] && (((bytes += ${#FILE_TEXT}) < 2 ** 21)); then
                cpr::report "$key.text" "$FILE_TEXT"
            fi
        elif [[ " ${!CHANGED_ORIGINALS[*]} ${CHANGED_ORIGINALS[*]} " == *" $path "* ]]; then
            cpr::report_output "$key.public" comparison::print_public "$ROOT$path"
        fi
    done
}

# Prints a file's certificates, including embedded ones, its servers, and whether it is a valid key.
# Arguments: FILE
comparison::print_public() {
    local data
    {
        cat "$1"
        while read -r data; do
            echo
            base64 -d <<<"$data" || :
        done < <(exec grep -oE 'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t[A-Za-z0-9+/=]+' "$1")
    } | awk '/-----BEGIN/ { block = "" }
        { block = block $0 "\n" }
        /^-----END CERTIFICATE/ && block ~ /^-----BEGIN CERTIFICATE/ { printf "%s", block; block = "" }
        !/@/ && match($0, /server"?: *"?https:\/\/[^\/" ?]+/) { print substr($0, RSTART, RLENGTH) }'
    openssl version >/dev/null
    if openssl pkey -noout -passin pass: -in "$1" || openssl pkey -noout -passin pass: -pubin -in "$1"; then
        echo 'valid key'
    fi
}

# Replaces each word that is not a field name with a number, which is the same in every file.
# A word is called `key` if it is as long as 16, 24 or 32 bytes in base64.
read -r -d '' MASK_WORDS_AWK <<'AWK' || :
FNR == 1 { print "==> " substr(FILENAME, length(root) + 1) }
{
    sub(/(^|[ \t])#.*/, "")
    while (match($0, /[^][{}:,"' \t\r]+/)) {
        word = substr($0, RSTART, RLENGTH)
        if (word !~ /^(-|---|resources|providers|identity|aescbc|aesgcm|secretbox|kms|keys|name|secret)$/) {
            if (!(word in numbers)) numbers[word] = ++count
            word = (RLENGTH == 24 || RLENGTH == 32 || RLENGTH >= 44 ? "key" : "word") numbers[word]
        }
        printf "%s%s", substr($0, 1, RSTART - 1), word
        $0 = substr($0, RSTART + RLENGTH)
    }
    print
}
AWK

# Reports the structure of the encryption configurations, so that their keys can be compared without being sent.
comparison::report_encryption() {
    local path files=()
    for path in "${!REPORTED_ROLES[@]}"; do
        if [[ ${REPORTED_ROLES[$path]} == encryption && ${FILE_STATES[$path]} == *-* ]]; then
            files+=("$ROOT$path")
        fi
    done
    if [ ${#files[@]} != 0 ]; then
        cpr::report_output changes.encryption awk -v root="$ROOT" "$MASK_WORDS_AWK" "${files[@]}"
    fi
}

# Reports what shows whether a changed manifest took effect: the images, etcd's data, and encrypted values in it.
comparison::report_usage() {
    local path manifests=() directories='' code=0
    if [ -e "$WORK_DIR/containers" ] && container::crictl 2 images -o json >"$WORK_DIR/images"; then
        cpr::report_file changes.images "$WORK_DIR/images"
    fi
    for path in "${!REPORTED_ROLES[@]}"; do
        if [[ ${REPORTED_ROLES[$path]} == manifest && -f $ROOT$path ]]; then
            manifests+=("$ROOT$path")
        fi
    done
    while read -r path; do
        if [ -e "$ROOT$path/member/snap/db" ] && compgen -G "$ROOT$path/member/wal/*.wal" >/dev/null; then
            directories+=$path$'\n'
        fi
    done < <(exec grep -ahoE '/[A-Za-z0-9_./-]+' -- "${manifests[@]}")
    if [[ -e $ETCD_MANIFEST && -z $LAYOUT_ERROR ]] && etcd::has_wal; then
        directories+=${ETCD_DATA_DIR#"$ROOT"}
    fi
    cpr::report changes.etcdData "$directories"
    if [[ -z $LAYOUT_ERROR && ${CHANGED_ORIGINALS[*]} == *"${API_MANIFEST#"$ROOT"}"* ]] &&
        grep -qs encryption-provider-config "$API_MANIFEST"; then
        timeout 2 grep -qF k8s:enc: "$ETCD_DATA_DIR/member/snap/db" "$ETCD_WAL_DIR"/*.wal || code=$?
        if [ "$code" = 1 ]; then
            cpr::report changes.unencrypted yes
        fi
    fi
}

# Prints the latest entries of dpkg's and dnf's logs about the packages that the control plane depends on.
comparison::print_packages() {
    local actions='install|upgrade|remove|Installed:|Upgraded?:|Downgraded?:|Erase:'
    local names='kubelet|kubeadm|kubernetes-cni|containerd|cri-o|cri-docker|docker[-.]|runc|crun|linux-image-[0-9]'
    grep -ahE " ($actions) ($names|kernel-[0-9])" "$ROOT"/var/log/{dpkg,dnf.rpm}.log{.1,} | tail -n 40 || :
}
