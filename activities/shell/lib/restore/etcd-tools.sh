# Runs etcd, etcdctl and etcdutl on files. They exist only in etcd's image.
# An image without a shell cannot supervise a temporary etcd. Its programs are statically linked, so they run on the
# node.
# uses: etcd-member

# Symlinks to the programs in the image.
TOOLS_DIR=$WORK_DIR/tools
# The directory in which the tools work, as this script sees it and as they do.
declare SCRATCH_DIR SCRATCH_DIR_FOR_TOOLS
# The program that can restore a snapshot. See platform::find_restore_tool.
declare RESTORE_TOOL

# Prints the path of each program; fails if the container has exited.
# Arguments: CONTAINER
etcd_tools::list() {
    local pid directories directory program
    pid=$(container::crictl 8 inspect "$1" | jq -ner 'input.info.pid | numbers') || return
    directories=$(tr '\0' '\n' <"$ROOT/proc/$pid/environ" | sed -n 's/^PATH=//p') || return
    for program in etcd etcdctl etcdutl; do
        for directory in ${directories//:/ }; do
            [ -f "$ROOT/proc/$pid/root$directory/$program" ] || continue
            echo "$ROOT/proc/$pid/root$directory/$program"
            break
        done
    done
    # A container that exited in the meantime would look like an image without etcdutl.
    [ -d "$ROOT/proc/$pid/root/" ]
}

# Reports the image and its programs. CONTAINER is empty if none is running, which leaves the programs unknown.
# Arguments: CONTAINER
etcd_tools::report_image() {
    local programs
    cpr::report image "${ETCD_POD[image]:-}"
    if [ -n "$1" ] && programs=$(etcd_tools::list "$1"); then
        cpr::report programs "$programs"
    fi
}

# Links the container's programs into TOOLS_DIR, or fails.
# An open file outlives its container. Unlike a copy, it can be executed where /var and /run are mounted noexec.
# Arguments: CONTAINER
etcd_tools::link() {
    local paths path descriptor program
    paths=$(etcd_tools::list "$1") || return
    rm -rf "$TOOLS_DIR" || return
    mkdir "$TOOLS_DIR" || return
    for path in $paths; do
        exec {descriptor}<"$path" || return
        ln -s "/proc/$$/fd/$descriptor" "$TOOLS_DIR/${path##*/}" || return
    done
    for program in etcd etcdctl; do
        if [ ! -x "$TOOLS_DIR/$program" ]; then
            echo "the image has no $program" >&2
            return 1
        fi
    done
}
