# Installer pod script (busybox sh): copies the files mounted under /installer to where the static pod expects them,
# and writes the manifest last. Environment: REVISION NODE_NAME NODE_ENVVAR_NAME WAIT.
set -eu
echo "installing revision $REVISION of etcd on $NODE_NAME in $WAIT s"
# A newer revision deletes this pod during the wait, and the pod must then write nothing.
trap 'exit 1' TERM
sleep "$WAIT" & wait $!
static=/etc/kubernetes/static-pod-resources
pod=$static/etcd-pod-$REVISION

copy() {   # atomic per file, because etcd reads its certificates on every new connection
    mkdir -p "$2"
    for file in "$1"/*; do
        cp -L "$file" "$2/.new"; chmod 600 "$2/.new"; mv "$2/.new" "$2/${file##*/}"
    done
}

copy /installer/revisioned/etcd-pod "$pod/configmaps/etcd-pod"
copy /installer/revisioned/etcd-endpoints "$pod/configmaps/etcd-endpoints"
copy /installer/revisioned/etcd-all-bundles "$pod/configmaps/etcd-all-bundles"
copy /installer/revisioned/etcd-all-certs "$pod/secrets/etcd-all-certs"
copy /installer/current/etcd-scripts "$static/etcd-certs/configmaps/etcd-scripts"
copy /installer/current/etcd-all-bundles "$static/etcd-certs/configmaps/etcd-all-bundles"
copy /installer/current/etcd-all-certs "$static/etcd-certs/secrets/etcd-all-certs"

sed -e "s/REVISION/$REVISION/g; s/NODE_NAME/$NODE_NAME/g; s/NODE_ENVVAR_NAME/$NODE_ENVVAR_NAME/g" \
    /installer/revisioned/etcd-pod/pod.yaml > "$pod/etcd-pod.yaml"
mkdir -p /etc/kubernetes/manifests
cp "$pod/etcd-pod.yaml" "$pod/.manifest"; chmod 600 "$pod/.manifest"
# The real installer deletes the manifest first, so etcd restarts even if the content is the same.
rm -f /etc/kubernetes/manifests/etcd-pod.yaml
sleep 0.2
mv "$pod/.manifest" /etc/kubernetes/manifests/etcd-pod.yaml
echo "wrote /etc/kubernetes/manifests/etcd-pod.yaml"
