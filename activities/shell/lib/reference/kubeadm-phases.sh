# Runs phases of `kubeadm init` that write only into the work directory.

# Without the caller's environment, because kubeadm copies proxy variables into the manifests.
# Arguments: CONFIG DIRECTORY PHASE...
phases::run() {
    timeout 20 env -i PATH="$PATH" KUBEADM_INIT_DRYRUN_DIR="$2" kubeadm init phase "${@:3}" --config "$1" >/dev/null
}

# Issues a certificate and its key, or a kubeconfig, with the node's CA, and prints the directory that has them.
# Arguments: CONFIG PKI_DIRECTORY certs|kubeconfig NAME
phases::issue() {
    local directory=$WORK_DIR/issued-$4 file flags=()
    mkdir -p "$directory/etcd"
    for file in {ca,front-proxy-ca,etcd/ca}.{crt,key}; do
        if [ -e "$2/$file" ]; then
            ln -s "$2/$file" "$directory/$file"
        fi
    done
    sed "s|^certificatesDir:.*|certificatesDir: $directory|" "$1" >"$directory/kubeadm.yaml"
    if [ "$3" = kubeconfig ]; then
        flags=(--kubeconfig-dir "$directory")
    fi
    phases::run "$directory/kubeadm.yaml" "$directory" "$3" "$4" "${flags[@]}" || return
    echo "$directory"
}
