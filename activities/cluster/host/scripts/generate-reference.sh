# generate-reference.sh NODE PKI_DIRECTORY PATH...: reports the files that kubeadm would write for the configuration in
# the input, the public parts of this master's credentials, and which of the paths are missing. Read-only.
# uses: kubeadm-phases public-parts copies http

cpr::expect_node "$1" or-renamed
PKI=$ROOT$2

base64 -d <<<"$CPR_INPUT" >"$WORK_DIR/kubeadm.yaml"
number=0
for phase in 'control-plane all' 'etcd local' kubelet-start; do
    mkdir "$WORK_DIR/phase$number"
    # shellcheck disable=SC2086 # a phase has one or two words
    { phases::run "$WORK_DIR/kubeadm.yaml" "$WORK_DIR/phase$number" $phase --dry-run || :; } 2>>"$WORK_DIR/errors" &
    number=$((number + 1))
done

# Writes the description of each credential, and of the copies that somebody kept of a key.
describe_credentials() {
    local file number=0 files=("$ROOT"/etc/kubernetes/{admin,controller-manager,scheduler}.conf "$PKI"/sa.{key,pub})
    files+=("$PKI"/{ca,front-proxy-{ca,client},apiserver{,-kubelet-client,-etcd-client},etcd/{ca,server,peer}}.{crt,key})
    files+=("$ROOT"/var/lib/kubelet/pki/kubelet.{crt,key})
    for file in "$PKI"/{sa,ca,front-proxy-ca,etcd/ca}.{crt,key}; do
        mapfile -tO ${#files[@]} files < <(copies::of "$file")
    done
    # Without its certificate, the kubelet's kubeconfig cannot be checked.
    if [ -s "$KUBELET_CERT" ]; then
        files+=("$ROOT/etc/kubernetes/kubelet.conf")
    fi
    for file in "${files[@]}"; do
        public::describe "$file" >"$WORK_DIR/credential$((number + 100))" &
        number=$((number + 1))
    done
}

describe_credentials
missing=''
for path in "${@:3}"; do
    if [ ! -e "$ROOT$path" ]; then
        missing+=$path$'\n'
    fi
done
wait

cpr::report missing "$missing"
cpr::report_output credentials cat "$WORK_DIR"/credential*
number=0
while read -r file; do
    cpr::report "generated.$number" "${file##*/}"
    cpr::report_file "generated.$number.text" "$file"
    number=$((number + 1))
done < <(find "$WORK_DIR"/phase* -type f '(' -name '*.yaml' -o -name '*.env' ')')
cpr::report error "$(cpr::last_error "$WORK_DIR/errors")"
cpr::finish ok
