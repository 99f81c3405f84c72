# CRI-O's storage of images and containers, and whether its images can be pulled again.

IMAGE_STORAGE=$ROOT/var/lib/containers/storage

# Prints the images that the node needs in order to boot and to run the control plane.
images::list_essential() {
    local reference='[a-z0-9.-]+(:[0-9]+)?(/[-a-z0-9_.]+)+'
    {
        grep -rhsoE "$reference@sha256:[0-9a-f]{64}" "$MANIFEST_DIR" "$ROOT/etc/systemd/system" || :
        { grep -rhsE '^[-[:space:]]*(pause_image *=|image:)' "$MANIFEST_DIR" "$ROOT/etc/crio" || :; } |
            { grep -oE "$reference(:[-A-Za-z0-9_.]+|@sha256:[0-9a-f]{64})" || :; }
    } | sort -u
}

# Prints those, and every image that a wipe would delete. If the index is damaged, the others are already lost.
images::list_all() {
    {
        images::list_essential
        jq -r '.[].names[]?' "$IMAGE_STORAGE/overlay-images/images.json" 2>/dev/null || :
    } | sort -u
}

# Prints "IMAGE ERROR" unless skopeo can get the image with CRI-O's credentials, mirrors and proxy.
# `inspect` gets only its manifest. `download` also gets every layer, and deletes it again.
# Arguments: inspect|download IMAGE
images::try() {
    local line error directory='' command=(timeout 20 skopeo inspect --raw)
    if [ -r "$ROOT/etc/mco/proxy.env" ]; then
        while IFS= read -r line; do
            if [[ $line =~ ^(HTTPS?|NO)_PROXY= ]]; then
                export "${line?}"
            fi
        done <"$ROOT/etc/mco/proxy.env"
    fi
    if [ "$1" = download ]; then
        directory=$ROOT/var/tmp/cpr-image-$CPR_RUN
        command=(timeout 900 skopeo copy --quiet)
    fi
    command+=(--authfile "$ROOT/var/lib/kubelet/config.json")
    if ! error=$("${command[@]}" "docker://$2" ${directory:+"dir:$directory"} 2>&1 >/dev/null); then
        echo "$2 $(cpr::last_error - <<<"${error:-the registry did not respond in time}")"
    fi
    rm -rf ${directory:+"$directory"}
}

# Prints "IMAGE ERROR" for the images in the file whose manifest is not available. Stops after the first 16 of those.
# Arguments: FILE
images::list_unavailable() {
    local image images
    : >"$WORK_DIR/unavailable"
    while mapfile -tn 16 images && [ ${#images[@]} != 0 ] && [ ! -s "$WORK_DIR/unavailable" ]; do
        for image in "${images[@]}"; do
            images::try inspect "$image" >>"$WORK_DIR/unavailable" &
        done
        wait
    done <"$1"
    sort "$WORK_DIR/unavailable"
}
