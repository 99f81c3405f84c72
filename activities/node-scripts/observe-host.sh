# observe-host.sh NODE: reports this master's resources, units, static pod containers and recent errors, and probes its
# connections. Read-only, takes no lock. Returns certificates and log lines, which the worker redacts, but never a key.
# uses: container etcd-gateway credentials ask-api ask-together host-probes host-logs kubeadm-pki
node=$1
now() { say "$1" "${EPOCHREALTIME:-$(date +%s.%6N)}"; }
now startedAt
expect_node "$node"

# Runs in the background, so that a hung container runtime delays nothing else.
list_containers &
probe &
probing=$!

# Docker installs containerd too.
installed_runtime() {
    if command -v crio >/dev/null; then echo crio
    elif command -v cri-dockerd >/dev/null; then echo cri-docker
    else echo containerd; fi
}
# A stopped kubelet may not show its endpoint, and that is when the runtime's errors matter most.
runtime=$(runtime_unit || installed_runtime)
say runtimeName "$runtime"
say_unit kubelet kubelet "$unit"
say_unit runtime "$runtime" "$(exec systemctl show "$runtime" -p LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStartTimestamp,InvocationID 2>/dev/null)"
say_output journal recent_journal
if [ -r "$root/proc/meminfo" ]; then say_file memory "$root/proc/meminfo"; fi
say ports "${etcd_url##*:} $peer_port ${local_api##*:}"
say listening "$(exec ss -Hltn 2>/dev/null)"

file_systems() {
    local directories=() directory number=0 id size blocks free inodes free_inodes
    local -A searched=()
    local etcd_directories=("$data")
    if has_separate_wal; then etcd_directories+=("$wal_directory"); fi
    for directory in "${etcd_directories[@]}" "$root${kubelet_flag[root-dir]:-/var/lib/kubelet}" \
        "$root"/var/lib/{containers,containerd,docker} "$root"/var/log{,/pods,/kube-apiserver} "$root/etc/kubernetes"; do
        if [ -d "$directory" ]; then directories+=("$directory"); fi
    done
    while read -r id size blocks free inodes free_inodes directory; do
        say "disk.$number" "$id $((size * blocks)) $((size * free)) $inodes $free_inodes ${directory#"$root"}"
        [ -w "$directory" ] || say "disk.$number.readOnly" yes
        if [ -z "${searched[$id]:-}" ]; then
            searched[$id]=yes
            if ((free * 10 < blocks && size * free < 2 ** 31)); then say "disk.$number.largest" "$(largest_files "$directory")"
            elif ((free_inodes * 30 < inodes)); then say "disk.$number.fullest" "$(fullest_directories "$directory")"; fi
        fi
        number=$((number + 1))
    done < <(exec timeout 3 stat -fc '%i %S %b %a %c %d %n' -- "${directories[@]}")
    [ "$number" = ${#directories[@]} ] && [ -z "$layout_error" ] || say unmeasuredDisk yes
}
# A large file system is only searched in part.
search() { timeout 2 find "$(stat -c %m -- "$1")" -xdev "${@:2}" 2>/dev/null || :; } # DIRECTORY EXPRESSION...
# etcd's own files are left out, so that nobody deletes them.
largest_files() { search "$1" -type f -size +1024k -not -path '*/member/*' -not -name '*.wal' -printf '%s %p\n' | sort -rn | awk 'NR <= 3'; }
fullest_directories() { search "$1" -printf '%h\n' | awk '{ n[$0]++ } END { for (d in n) print n[d], d }' | sort -rn | awk 'NR <= 3'; }
file_systems

# Old revisions keep their certificates, so only the latest revision of each pod is read.
certificates() {
    local pod directory latest file files=() present=()
    for pod in kube-apiserver kube-controller-manager kube-scheduler; do
        latest=''
        for directory in "$resources/$pod"-pod-*; do
            if [ -z "$latest" ] || ((10#0${directory//[^0-9]/} > 10#0${latest//[^0-9]/})); then latest=$directory; fi
        done
        files+=("$resources/$pod-certs"/secrets/*/tls.crt "$latest"/secrets/*/tls.crt)
    done
    files+=("$resources"/etcd-certs/secrets/etcd-all-certs/etcd-{peer,serving}-"$node".crt "$root"/etc/kubernetes/pki/{,etcd/}*.crt)
    for file in "${files[@]}"; do if [ -f "$file" ]; then present+=("$file"); fi; done
    [ ${#present[@]} != 0 ] || return 0
    awk -v root="$root" 'BEGIN {
        for (i = 1; i < ARGC; i++) {
            print "file " substr(ARGV[i], length(root) + 1)
            inside = 0
            while ((getline line <ARGV[i]) > 0) {
                if (line ~ /^-----BEGIN CERTIFICATE-----/) inside = 1
                if (inside && line ~ /PRIVATE KEY/) break
                if (inside) print line
                if (line ~ /^-----END CERTIFICATE-----/) break
            }
            close(ARGV[i])
        }
    }' "${present[@]}"
}
if [ "$platform" = kubeadm ]; then say_output certificates print_certificates; else say_output certificates certificates; fi

wait "$probing" || fail 'could not probe the control plane'
cat "$work/probes/values" >>"$work/values"
# Read after the probes, so that the logs explain a probe that failed.
say_output logs container_errors
[ ! -e "$work/unread-logs" ] || say unreadLogs yes
wait
say_containers
now endedAt
end ok
