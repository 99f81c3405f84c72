# Runs etcd, etcdctl and etcdutl on files. They exist only in etcd's image.
# An image without a shell cannot supervise a temporary etcd. Its programs are statically linked, so they run on the node.
tools=$work/tools

list_tools() { # CONTAINER: prints the path of each program; fails if the container has exited
    local pid directories directory program
    pid=$(cri 8 inspect "$1" | jq -ner 'input.info.pid | numbers') || return
    directories=$(tr '\0' '\n' <"$root/proc/$pid/environ" | sed -n 's/^PATH=//p') || return
    for program in etcd etcdctl etcdutl; do
        for directory in ${directories//:/ }; do
            [ -f "$root/proc/$pid/root$directory/$program" ] || continue
            echo "$root/proc/$pid/root$directory/$program"
            break
        done
    done
    # A container that exited in the meantime would look like an image without etcdutl.
    [ -d "$root/proc/$pid/root/" ]
}
say_etcd_image() { # CONTAINER: empty if none is running, which leaves the programs unknown
    local programs
    say image "${etcd_pod[image]:-}"
    if [ -n "$1" ] && programs=$(list_tools "$1"); then say programs "$programs"; fi
}
# An open file outlives its container. Unlike a copy, it can be executed where /var and /run are mounted noexec.
link_tools() { # CONTAINER
    local paths path descriptor program
    paths=$(list_tools "$1") || return
    rm -rf "$tools" && mkdir "$tools" || return
    for path in $paths; do
        exec {descriptor}<"$path" || return
        ln -s "/proc/$$/fd/$descriptor" "$tools/${path##*/}" || return
    done
    for program in etcd etcdctl; do
        [ -x "$tools/$program" ] || { echo "the image has no $program" >&2; return 1; }
    done
}

path_for_tools() { if [ "$platform" = kubeadm ]; then echo "$1"; else echo "${1#"$root"}"; fi; } # PATH under $data
in_tools() { # SECONDS COMMAND...: as in_member
    if [ "$platform" != kubeadm ]; then in_member "$@"; return; fi
    # The node's own etcdutl may be of any version.
    [ "$2" != etcdutl ] || [ -x "$tools/etcdutl" ] || return 127
    timeout "$1" env -i PATH="$tools:$PATH" ETCDCTL_ENDPOINTS="$etcd_url" ETCDCTL_CACERT="$etcd_ca" ETCDCTL_CERT="$etcd_cert" \
        ETCDCTL_KEY="$etcd_key" "${@:2}" 3>&- 4>&-
}
