# renew-certificates.sh NODE ROLE...: renews these certificates with kubeadm, checks them and installs them. Restarts
# nothing. kubeadm overwrites files in place, so it runs on a copy, and a failure leaves the originals intact.
# uses: container kubeadm-pki renewal
node=$1
shift
roles=("$@")
expect_node "$node"
lock
[ -d "$run_dir/backup" ] || precondition "this run has no backup in ${run_dir#"$root"}"
require_certificate_paths
find_certificates
copy=$work/root renewed=$run_dir/renewed

in_copy() { # VARIABLE ROLE: where kubeadm expects the certificate
    if [ -n "${path_of[$2]:-}" ]; then printf -v "$1" %s "$copy/etc/kubernetes/pki/${path_of[$2]}"; else printf -v "$1" %s "$copy/etc/kubernetes/$2"; fi
}
ca_of() { case $1 in *etcd*) ca=etcd-ca ;; front-proxy-*) ca=front-proxy-ca ;; *) ca=ca ;; esac; } # ROLE: sets ca

# kubeadm skips the certificates that are not in the copy. The copy is in /run, so no CA key reaches another disk.
make_copy() {
    local role file target ca
    local -A needed=()
    mkdir -p "$copy/etc/kubernetes/pki/etcd"
    for role in "${roles[@]}"; do
        files_of_role "$role"
        # Catches an upgrade or a manual renewal that started in the meantime.
        for file in "${files[@]}"; do
            cmp -s "$file" "$run_dir/backup${file#"$root"}" || precondition "${file#"$root"} has changed since the backup"
        done
        ca_of "$role"
        needed[$role]=yes needed[$ca]=yes
    done
    for role in "${!needed[@]}"; do
        files_of_role "$role"
        [ -e "${files[-1]}" ] || precondition "${files[-1]#"$root"} does not exist"
        in_copy target "$role"
        cp -L "${files[@]}" "${target%/*}/"
    done
}

# With a configuration that names a version and an address, kubeadm needs no API server, internet access or route.
write_config() {
    local version api=v1beta3 algorithm='' key
    version=$(kubeadm version -o short) || precondition "could not run kubeadm: $(last_error)"
    [[ $version =~ ^v1\.([0-9]+)\.[0-9]+ ]] || precondition "kubeadm reports an unknown version: $version"
    version=${BASH_REMATCH[0]}
    [ "${BASH_REMATCH[1]}" -lt 31 ] || api=v1beta4
    # kubeadm generates new keys, which are RSA-2048 unless it is told the cluster's algorithm.
    certificate_in "${file_of[${roles[0]}]}" >"$work/old"
    key=$(openssl x509 -in "$work/old" -noout -text)
    [[ $key =~ Public-Key:\ \(([0-9]+)\ bit ]] || fail "could not read the key size of ${roles[0]}"
    case $api:${BASH_REMATCH[1]} in
    v1beta4:256 | v1beta4:384) algorithm="encryptionAlgorithm: ECDSA-P${BASH_REMATCH[1]}" ;;
    v1beta4:3072 | v1beta4:4096) algorithm="encryptionAlgorithm: RSA-${BASH_REMATCH[1]}" ;;
    v1beta3:256) algorithm='featureGates: {PublicKeysECDSA: true}' ;;
    esac
    # The address and the socket are placeholders: a renewal copies the names from the old certificate.
    printf '%s\n' "apiVersion: kubeadm.k8s.io/$api" 'kind: InitConfiguration' 'localAPIEndpoint: {advertiseAddress: 192.0.2.1}' \
        "nodeRegistration: {name: '$node', criSocket: 'unix:///unused'}" --- \
        "apiVersion: kubeadm.k8s.io/$api" 'kind: ClusterConfiguration' "kubernetesVersion: $version" "$algorithm" >"$copy/kubeadm.yaml"
}

# The organization is left out, because kubeadm removes system:masters from older certificates.
names_in() { # CERTIFICATE
    openssl x509 -in "$1" -noout -text -nameopt multiline -certopt no_issuer,no_pubkey,no_sigdump |
        awk '$1 == "commonName" { print } names { gsub(/^ +/, ""); gsub(/, /, "\n"); print } { names = /Subject Alternative Name/ }' | sort -u
}
# kubeadm also exits with 0 if it skips a certificate.
check_renewed() { # ROLE
    local new ca
    in_copy new "$1"
    ca_of "$1"
    certificate_in "${file_of[$1]}" >"$work/old"
    certificate_in "$new" >"$work/new"
    [ "$(<"$work/old")" != "$(<"$work/new")" ] || fail "kubeadm did not renew $1: $(last_error "$work/kubeadm")"
    openssl verify -partial_chain -CAfile "${file_of[$ca]}" "$work/new" >"$work/verified" 2>&1 ||
        fail "the new certificate $1 is not valid: $(tr '\n' ' ' <"$work/verified")"
    [ "$(names_in "$work/old")" = "$(names_in "$work/new")" ] || fail "the new certificate $1 has different names than the old one"
}

# Stores the checked files in the run's directory, so that a later attempt can finish an interrupted installation.
prepare() {
    local role new
    make_copy
    write_config
    timeout 150 kubeadm certs renew all --rootfs "$copy" --config /kubeadm.yaml >"$work/kubeadm" 2>&1 ||
        fail "kubeadm certs renew failed: $(grep -v 'stack trace' "$work/kubeadm" | last_error -)"
    unfinished=$renewed.unfinished
    remove_on_exit "$unfinished"
    rm -rf "$unfinished"
    mkdir "$unfinished"
    for role in "${roles[@]}"; do
        check_renewed "$role"
        in_copy new "$role"
        files=("$new")
        [[ $new != *.crt ]] || files+=("${new%.crt}.key")
        cp "${files[@]}" "$unfinished/"
    done
    sync -f "$unfinished"
    mv -T "$unfinished" "$renewed"
    sync "$run_dir"
}

# Running components reload these files, so a certificate and its key are renamed in immediate succession.
install_role() { # ROLE
    local file target targets=()
    files_of_role "$1"
    for file in "${files[@]}"; do
        target=$file
        [ ! -L "$file" ] || target=$(readlink -f "$file")
        targets+=("$target")
        # Copying the old file first keeps its owner, mode and SELinux label.
        cp -a "$target" "$target.cpr-$CPR_RUN"
        cp "$renewed/${file##*/}" "$target.cpr-$CPR_RUN"
    done
    sync "${targets[@]/%/.cpr-$CPR_RUN}"
    for target in "${targets[@]}"; do mv -fT "$target.cpr-$CPR_RUN" "$target"; done
    directories+=("${target%/*}")
}

changed=no
if [ ! -e "$run_dir/installed" ]; then
    refuse_empty_etcd
    directories=("$run_dir")
    [ -d "$renewed" ] || [ ${#roles[@]} = 0 ] || prepare
    for role in "${roles[@]}"; do install_role "$role"; changed=yes; done
    sync "${directories[@]}"
    # Otherwise, the first etcd member to restart could wait five minutes for a peer.
    clear_back_off 'kube-system/(etcd|kube-apiserver)' >/dev/null || runtime_failed
    [ ${#roles[@]} = 0 ] || list_running || runtime_failed
    write_file "$run_dir/installed" "$(printf '%s\n' "${running[@]}")"$'\n'
    [ "$changed" = no ] || note "renewed ${roles[*]}"
fi
rm -rf "$renewed"
say changed "$changed"
end ok
