# configure-containerd.sh NODE run|rollback FILE SHA256 systemd|cgroupfs|unchanged: enables the CRI plugin, and sets
# the default runtime's cgroup driver. containerd itself checks the new file before it is installed.
# uses: file-changes restart containerd

changes::begin "$1" "$2" configure-containerd
FILE=$ROOT$3
DRIVER=$5
EDITED=$WORK_DIR/config.toml

if [ "$2" = rollback ]; then
    changes::restore
    restart::programs runtime
    changes::finish "restored $3"
fi

# Prints the file without the CRI plugins in disabled_plugins, which may span several lines.
enable_cri() {
    awk '/^[ \t]*disabled_plugins/, /]/ { gsub(/["\047]([a-z0-9.]*\.)?cri(\.[a-z0-9.]*)?["\047][ \t]*,?[ \t]*/, "") } 1' \
        "$FILE"
}

# Sets SystemdCgroup in the edited file, and adds its table if necessary.
# Arguments: true|false
set_driver() {
    local plugin=io.containerd.grpc.v1.cri runtime table options
    runtime=$(containerd::default_runtime "$EDITED")
    table=$(containerd::runtime_table "$EDITED")
    options="/$table\.options\]/"
    if containerd::print_settings "$EDITED" | grep SystemdCgroup >/dev/null; then
        sed -Ei "$options,/^\s*\[/ s/^(\s*SystemdCgroup\s*=\s*)\w+/\1$1/" "$EDITED"
        return 0
    fi
    if ! grep -qE '^\s*version\s*=' "$EDITED"; then
        sed -i '1i version = 2' "$EDITED"
    elif ! grep -qE '^\s*version\s*=\s*2' "$EDITED"; then
        plugin=io.containerd.cri.v1.runtime
    fi
    if ! grep -qE "$table\]" "$EDITED"; then
        printf '\n[plugins."%s".containerd.runtimes.%s]\n  runtime_type = "io.containerd.runc.v2"\n' \
            "$plugin" "$runtime" >>"$EDITED"
    fi
    if ! grep -qE "$table\.options\]" "$EDITED"; then
        printf '[plugins."%s".containerd.runtimes.%s.options]\n' "$plugin" "$runtime" >>"$EDITED"
    fi
    sed -Ei "${options}a\  SystemdCgroup = $1" "$EDITED"
}

restart::require_safe_etcd
restart::require_safe_runtime
changes::check "$FILE" "$4"
enable_cri >"$EDITED"
case $DRIVER in
systemd) set_driver true ;;
cgroupfs) set_driver false ;;
esac
containerd --config "$EDITED" config dump >/dev/null ||
    cpr::refuse "containerd would reject the edited $3, so correct it manually: $(cpr::last_error)"
changes::replace "$FILE" "$4" "$EDITED"
if [ "$DRIVER" = unchanged ]; then
    changes::once restart restart::programs runtime
else
    changes::once restart restart::programs runtime etcd kube-{apiserver,controller-manager,scheduler}
fi
changes::finish "corrected $3, and restarted containerd and the kubelet"
