# For observe-host.sh: how full the disks are, and what fills them.
# uses: removable-files

# Reports the usage of each disk that the control plane writes to, and what fills a nearly full one.
disks::report() {
    local measured=() directory number=0 id size blocks free inodes free_inodes
    local -A searched=()
    local etcd_directories=("$ETCD_DATA_DIR")
    if etcd::has_separate_wal; then
        etcd_directories+=("$ETCD_WAL_DIR")
    fi
    for directory in "${etcd_directories[@]}" "$ROOT${KUBELET_FLAGS["root-dir"]:-/var/lib/kubelet}" \
        "$ROOT"/var/lib/{containers,containerd,docker} "$ROOT"/var/log{,/pods,/kube-apiserver} \
        "$ROOT/etc/kubernetes"; do
        if [ -d "$directory" ]; then
            measured+=("$directory")
        fi
    done
    while read -r id size blocks free inodes free_inodes directory; do
        cpr::report "disk.$number" "$id $((size * blocks)) $((size * free)) $inodes $free_inodes ${directory#"$ROOT"}"
        if [ ! -w "$directory" ]; then
            cpr::report "disk.$number.readOnly" yes
        fi
        if [ -z "${searched[$id]:-}" ]; then
            searched[$id]=yes
            # The kubelet evicts pods below 15%, however large the disk is.
            if ((free * 100 < blocks * 15)); then
                cpr::report "disk.$number.files" "$(disks::large_files "$directory")"
                cpr::report "disk.$number.removable" "$(disks::removable_files "$directory")"
            elif ((free_inodes * 30 < inodes)); then
                cpr::report "disk.$number.fullest" "$(disks::fullest_directories "$directory")"
            fi
        fi
        number=$((number + 1))
    done < <(exec timeout $((3 * TIMEOUT_FACTOR)) stat -fc '%i %S %b %a %c %d %n' -- "${measured[@]}")
    if [ "$number" != ${#measured[@]} ] || [ -n "$LAYOUT_ERROR" ]; then
        cpr::report unmeasuredDisk yes
    fi
}

# Searches every mount of a directory's device, because a bind mount shows only part of it. A large one is searched in part.
# Arguments: DIRECTORY EXPRESSION...
disks::search() {
    local mounts=()
    mapfile -t mounts < <(awk -v own="$(stat -c %m -- "$1")" '{ device[NR] = $3; path[NR] = $5 }
        $5 == own { wanted = $3 }
        END { print own; for (i = 1; i <= NR; i++) if (device[i] == wanted && path[i] != own && path[i] !~ /\/pods\//) print path[i] }' \
        "$ROOT/proc/self/mountinfo" 2>/dev/null || stat -c %m -- "$1")
    timeout 2 find "${mounts[@]}" -xdev "${@:2}" 2>/dev/null || :
}

# Prints "BYTES COUNT DIRECTORY" for the three directories with the most data, and "BYTES 1 FILE" for a directory whose
# largest file has most of it. etcd's files, image layers and ostree's objects are left out, so that nobody deletes them.
# Arguments: DIRECTORY
disks::large_files() {
    disks::search "$1" -regextype posix-extended -regex '.*/(containers/storage|containerd/io[.].*|sysroot/ostree)(/.*)?' -prune \
        -o -type f -size +256k -not -path '*/member/*' -not -name '*.wal' -printf '%i %s %p\n' |
        awk '!seen[$1]++ {
                file = directory = substr($0, length($1 $2) + 3)
                sub(/\/[^\/]*$/, "", directory)
                bytes[directory] += $2; count[directory]++
                if ($2 > most[directory]) { most[directory] = $2; largest[directory] = file }
            }
            END {
                for (d in bytes)
                    if (most[d] * 2 > bytes[d]) printf "%.0f 1 %s\n", most[d], largest[d]
                    else printf "%.0f %d %s\n", bytes[d], count[d], d
            }' | sort -rn | awk 'NR <= 3'
}

# Prints "BYTES PATH" for the oldest files on the device that are safe to lose, and then for its dangling images.
# Arguments: DIRECTORY
disks::removable_files() {
    local device
    device=$(stat -c %d -- "$1")
    removable::find "${REMOVABLE_DIRECTORIES[@]/#/$ROOT}" | sort -n |
        awk -v device="$device" -v root="$ROOT" '$2 == device && ++count <= 200 { print $3, substr($4, length(root) + 1) }'
    if [ "$(stat -c %d "$ROOT/var/lib/containers/storage" 2>/dev/null)" = "$device" ]; then
        removable::dangling_images
    fi
}

# Prints the three directories with the most entries on the file system.
# Arguments: DIRECTORY
disks::fullest_directories() {
    disks::search "$1" -printf '%h\n' | awk '{ n[$0]++ } END { for (d in n) print n[d], d }' | sort -rn | awk 'NR <= 3'
}
