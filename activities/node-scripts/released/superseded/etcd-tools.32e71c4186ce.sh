# Runs etcd, etcdctl and etcdutl on files. They exist only in etcd's image.
# An image without a shell cannot supervise a temporary etcd. Its programs are statically linked, so copies run on the node.
tools=$run_dir/.tools

copy_tools() { # CONTAINER: fails if it has exited
    local pid directory program
    pid=$(cri 8 inspect "$1" | jq -ner 'input.info.pid | numbers') || return
    rm -rf "$tools" && mkdir "$tools" || return
    while read -r directory; do
        [ -f "$root/proc/$pid/root$directory/etcdctl" ] || continue
        for program in etcd etcdctl etcdutl; do
            [ ! -f "$root/proc/$pid/root$directory/$program" ] || cp "$root/proc/$pid/root$directory/$program" "$tools/" || return
        done
        break
    done < <(tr '\0' '\n' <"$root/proc/$pid/environ" | sed -n 's/^PATH=//p' | tr : '\n')
    # A container that exited in the meantime would look like an image without etcdutl.
    [ -x "$tools/etcd" ] && [ -x "$tools/etcdctl" ] && [ -d "$root/proc/$pid/root/" ]
}

path_for_tools() { if [ "$platform" = kubeadm ]; then echo "$1"; else echo "${1#"$root"}"; fi; } # PATH under $data
in_tools() { # SECONDS COMMAND...: as in_member
    if [ "$platform" != kubeadm ]; then in_member "$@"; return; fi
    # The node's own etcdutl may be of any version.
    [ "$2" != etcdutl ] || [ -x "$tools/etcdutl" ] || return 127
    timeout "$1" env -i PATH="$tools:$PATH" ETCDCTL_ENDPOINTS="$etcd_url" ETCDCTL_CACERT="$etcd_ca" ETCDCTL_CERT="$etcd_cert" \
        ETCDCTL_KEY="$etcd_key" "${@:2}" 3>&- 4>&-
}
