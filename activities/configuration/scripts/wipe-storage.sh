# wipe-storage.sh NODE run: deletes CRI-O's images and containers, and starts the node's pods again. Unless an earlier
# attempt has begun, it reports `needsInput`. The worker sends input only after it has checked the other masters.
# uses: file-changes restart image-storage

changes::begin "$1" run wipe-storage

# Refuses if anything would be lost. Once the pods are stopped, going on is the quickest way back.
check_before_stopping() {
    local unavailable
    [ "$(node::runtime_unit)" = crio ] || cpr::refuse 'the kubelet does not use CRI-O'
    [ -d "$IMAGE_STORAGE/overlay" ] || cpr::refuse "CRI-O does not keep its images in ${IMAGE_STORAGE#"$ROOT"}"
    if [ -n "$(timeout 10 podman ps -q 2>/dev/null || :)" ]; then
        cpr::refuse 'podman is running containers from the same storage: stop them first'
    fi
    images::list_all >"$WORK_DIR/images"
    unavailable=$(images::list_unavailable "$WORK_DIR/images")
    [ -z "$unavailable" ] || cpr::refuse "an image cannot be pulled again: ${unavailable%%$'\n'*}"
}

# Stops the kubelet, every pod and CRI-O.
stop_everything() {
    local ids
    systemctl stop kubelet
    mapfile -t ids < <(container::list 8 containers '.[] | select(.state == "CONTAINER_RUNNING") | .id' || :)
    if [ ${#ids[@]} != 0 ]; then
        container::crictl 120 stop --timeout 20 "${ids[@]}" >/dev/null || :
    fi
    container::crictl 120 rmp --force --all >/dev/null || :
    systemctl stop crio
}

# `crio wipe` deletes only the images of existing containers, so the damaged layers would stay. Podman's volumes are in
# the same directory, and are kept.
delete_storage() {
    local mount run=$ROOT/run/containers/storage
    if grep -qsx conmon "$ROOT"/proc/[0-9]*/comm; then
        rm "$STEP_DIR/begun"
        systemctl start --no-block kubelet
        cpr::refuse 'containers are still running, although CRI-O is stopped. Nothing was deleted. Reboot the node, then retry'
    fi
    while read -r mount; do
        umount --lazy "$mount" || :
    done < <(awk -v one="$IMAGE_STORAGE/overlay" -v other="$run/overlay" \
        'index($5, one) == 1 || index($5, other) == 1 { print $5 }' "$ROOT/proc/self/mountinfo" | sort -r)
    rm -rf --one-file-system {"$IMAGE_STORAGE","$run"}/overlay{,-containers,-images,-layers}
    sync -f "$IMAGE_STORAGE"
}

if [ ! -e "$STEP_DIR/begun" ]; then
    if [ -z "$CPR_INPUT" ]; then
        check_before_stopping
        cpr::report needsInput yes
        cpr::finish ok
    fi
    cpr::write_file "$STEP_DIR/begun" ''
fi
if [ ! -e "$STEP_DIR/delete.done" ]; then
    stop_everything
fi
changes::once delete delete_storage
changes::once restart restart::programs runtime
changes::finish "deleted CRI-O's images and containers, and started CRI-O and the kubelet"
