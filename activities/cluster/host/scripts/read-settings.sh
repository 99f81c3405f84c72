# read-settings.sh NODE [files]: reports the files that this master's programs read, and what the cluster has stored
# about them. The worker compares the two, and does not pass them on. Read-only.
# `files` reports only what this master contributes as a reference for another one.
# uses: host-changes stored-objects copies public-parts

cpr::expect_node "$1" or-renamed
RUNTIME=$(node::runtime_unit || platform::guess_runtime_unit)
CNI_DIR=$ROOT/etc/cni/net.d
PROGRAM_DIRS=("$ROOT"/{usr/bin,usr/sbin,usr/local/bin,usr/local/sbin,opt/bin})

# A file that has been removed is not found by following the units and flags, so the usual ones are added.
track_usual_files() {
    local name file directory
    for name in $COMPONENTS; do
        tracked::add "$name" manifest "$MANIFEST_DIR/$name.yaml"
    done
    for directory in "$ROOT"/{etc,usr/lib}/systemd/system; do
        tracked::add kubelet unit "$directory"/kubelet.service{,.d/10-kubeadm.conf}
        tracked::add runtime unit "$directory/$RUNTIME.service"
    done
    tracked::add kubelet environment "$ROOT"/var/lib/kubelet/kubeadm-flags.env
    tracked::add kubelet configuration "$ROOT"/var/lib/kubelet/config.yaml
    for name in kubelet runtime; do
        tracked::add "$name" environment "$ROOT"/etc/systemd/system.conf.d/*.conf
    done
    # Other files in this directory hold the network plugin's token.
    tracked::add runtime configuration "$CNI_DIR"/*.conf{,list}
    compgen -G "$CNI_DIR/*.conf" >/dev/null || compgen -G "$CNI_DIR/*.conflist" >/dev/null || track_lost_network
}

# Only a copy shows what the network's file was called.
track_lost_network() {
    local file path
    for file in "$CNI_DIR"/*.conf* "$ROOT"/{root,home/*,tmp,var/tmp}/*.conflist; do
        [[ ${file##*/} =~ ^.*\.conf(list)? ]] || continue
        path=$CNI_DIR/${BASH_REMATCH[0]}
        if [ -n "$(copies::of "$path")" ]; then
            tracked::add runtime configuration "$path"
        fi
    done
}

# Prints "PATH COPY" for each copy of a file that is now missing or empty.
# The copies are tracked like the files, so a secret one stays on the node.
track_copies() {
    local key path copy
    for key in "${!TRACKED_ROLES[@]}"; do
        path=$ROOT${key#* }
        [ ! -s "$path" ] || continue
        while read -r copy; do
            tracked::add other "${TRACKED_ROLES[$key]}" "$copy"
            echo "${key#* } ${copy#"$ROOT"}"
        done < <(copies::of "$path")
    done
}

# Prints "PATH COPY SHA256" if somebody has renamed or moved a program.
# Arguments: NAME
find_copy_of_program() {
    local copy path
    for path in "${PROGRAM_DIRS[@]/%//$1}"; do
        while read -r copy; do
            [ -x "$copy" ] || continue
            echo "${path#"$ROOT"} ${copy#"$ROOT"} $(file::sha256 "$copy")"
            return
        done < <(copies::of "$path")
    done
}

# Prints the certificates of this master's CAs.
print_authorities() {
    local key
    for key in "${!TRACKED_ROLES[@]}"; do
        if [[ $key == *ca.crt && -f $ROOT${key#* } ]]; then
            public::certificates <"$ROOT${key#* }"
        fi
    done
}

# Prints "MODE PATH" for each program on the PATH, or "missing NAME" and what find_copy_of_program prints.
print_programs() {
    local name directory found names=(kubelet)
    if [ "$RUNTIME" = containerd ]; then
        names+=(containerd containerd-shim-runc-v2 runc)
    fi
    for name in "${names[@]}"; do
        found=''
        for directory in "${PROGRAM_DIRS[@]}"; do
            if [ -s "$directory/$name" ]; then
                found=yes
                echo "$(stat -Lc %a "$directory/$name") ${directory#"$ROOT"}/$name"
            fi
        done
        [ -n "$found" ] || echo "missing $name $(find_copy_of_program "$name")"
    done
}

# Prints the units that are as their packages installed them.
print_packaged_units() {
    local key path sum
    for key in "${!TRACKED_ROLES[@]}"; do
        path=$ROOT${key#* }
        [[ ${TRACKED_ROLES[$key]} == unit && -s $path ]] || continue
        if [ -d "$ROOT/var/lib/dpkg/info" ]; then
            sum=$(md5sum <"$path") || continue
            grep -qs "^${sum%% *} " "$ROOT"/var/lib/dpkg/info/{kube,containerd,cri-o}*.md5sums || continue
        else
            sum=$(timeout 2 rpm -qf --queryformat '[%{FILEDIGESTS} ]' "$path" 2>/dev/null) || continue
            [[ $sum == *"$(file::sha256 "$path")"* ]] || continue
        fi
        echo "${key#* }"
    done
}

# Prints the directories that hold a cluster's data. etcd's manifest may be wrong, so other likely places are tried.
print_data_directories() {
    local directory named=()
    local -A seen=()
    mapfile -t named < <(grep -sahoE '/[A-Za-z0-9_./-]+' "$ETCD_MANIFEST" || :)
    for directory in "$ETCD_DATA_DIR" "${named[@]/#/$ROOT}" "$ROOT"{/var/lib,/data,/mnt,/opt,/srv,}/etcd; do
        directory=${directory%/}
        if [ -z "${seen[$directory]:-}" ] && stored::has_cluster "$directory"; then
            echo "${directory#"$ROOT"}"
        fi
        seen[$directory]=yes
    done
}

# Prints a ConfigMap that every node may read, or nothing.
# Arguments: NAME
print_config_map() {
    curl -q -gskf --noproxy '*' -m 2 --cert "$KUBELET_CERT" --key "$KUBELET_CERT" \
        "$LOCAL_API_URL/api/v1/namespaces/kube-system/configmaps/$1" || :
}

# Writes etcdData and objects in the work directory.
read_etcd() {
    local first
    print_data_directories >"$WORK_DIR/etcdData"
    : >"$WORK_DIR/objects"
    if read -r first <"$WORK_DIR/etcdData"; then
        stored::print_objects "$ROOT$first" >"$WORK_DIR/objects"
    fi
}

track_usual_files
tracked::find_all "$RUNTIME"
track_copies >"$WORK_DIR/copies"
print_config_map kubeadm-config >"$WORK_DIR/kubeadmConfig" &
print_config_map kubelet-config >"$WORK_DIR/kubeletConfig" &
if [ "${2:-}" = files ]; then
    print_authorities >"$WORK_DIR/authorities"
else
    read_etcd &
    { container::crictl 2 images -o json || :; } >"$WORK_DIR/images" &
    { [ "$RUNTIME" != containerd ] || timeout 3 containerd config default || :; } >"$WORK_DIR/containerdDefaults" &
    print_packaged_units >"$WORK_DIR/packaged" &
    print_programs >"$WORK_DIR/programs"
    for directory in /etc/kubernetes/patches /etc/kubernetes/kubeadm-patches /etc/kubeadm/patches; do
        if [ -d "$ROOT$directory" ]; then
            cpr::report patches "$directory"
            break
        fi
    done
fi
comparison::report "$RUNTIME"
wait
for name in copies authorities etcdData objects kubeadmConfig kubeletConfig images containerdDefaults programs packaged; do
    if [ -e "$WORK_DIR/$name" ]; then
        cpr::report_file "$name" "$WORK_DIR/$name"
    fi
done
cpr::report externalEtcd "$EXTERNAL_ETCD"
if etcd_unit::is_used; then
    cpr::report hasEtcdUnit yes
fi
cpr::report runtimeEndpoint "$RUNTIME_ENDPOINT"
cpr::report runtimeName "$RUNTIME"
cpr::report endedAt "${EPOCHREALTIME:-$(date +%s.%6N)}"
cpr::finish ok
