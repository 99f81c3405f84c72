# free-space.sh NODE run restart|keep FILE...: deletes files that are safe to lose. A FILE of the form sha256:ID is a
# dangling image. With `restart`, it then restarts the kubelet, which ends the back-off of the pods that failed.
# It writes nothing to the full disk.
# uses: removable-files restart

cpr::expect_node "$1"
cpr::lock
if [ "$3" = restart ]; then
    restart::require_safe_etcd
fi
FILES=()
IMAGES=()
for path in "${@:4}"; do
    if [[ $path == sha256:* ]]; then
        # An image that has a name or a container by now is skipped.
        [[ $(removable::dangling_images) != *" $path"* ]] || IMAGES+=("${path#*:}")
        continue
    fi
    [ -e "$ROOT$path" ] || continue
    [[ -f $ROOT$path && -n $(removable::find "$ROOT$path") ]] || cpr::refuse "$path is in use again, or is no longer the same file"
    FILES+=("$ROOT$path")
done
rm -f -- "${FILES[@]}"
if [ ${#IMAGES[@]} != 0 ]; then
    container::crictl 120 rmi "${IMAGES[@]}" >/dev/null || container::abort_unresponsive
fi
cpr::log "deleted ${*:4}"
if [ "$3" = restart ]; then
    restart::unit kubelet
fi
cpr::report output "deleted $(($# - 3)) files${IMAGES[0]:+ and images}"
cpr::finish ok
