# Recognizes the files that no program needs: rotated logs, archived journals, core dumps and downloaded packages.
# uses: container

REMOVABLE_DIRECTORIES=(/var/log /var/crash /var/cache /var/lib/systemd/coredump)

# Prints "TIME DEVICE BYTES PATH" for each such file of at least 1 MiB at or under these paths.
# A file that was written in the last minute may still be in use.
# Arguments: PATH...
removable::find() {
    local name='[-A-Za-z0-9_./@:+%~]*' date='20[0-9]{2}-?[0-9]{2}-?[0-9]{2}[-0-9T.]*'
    local logs="log/$name([.](gz|xz|zst|bz2)|(log|messages|secure)[.][0-9]{1,2}|[-.]$date([.]log)?|@${name}[.]journal~?)"
    local others="(crash|lib/systemd/coredump)/$name|cache/${name}[.](deb|rpm)"
    timeout 3 find "$@" -type f -links 1 -size +1023k -mmin +1 -regextype posix-extended -regex "$ROOT/var/($logs|$others)" \
        -printf '%Ts %D %s %p\n' 2>/dev/null || :
}

# Prints "BYTES sha256:ID" for each of CRI-O's images that has no name and no container, so nothing can refer to it.
removable::dangling_images() {
    local storage=$ROOT/var/lib/containers/storage
    { container::crictl 2 images -o json || :; } 2>/dev/null |
        jq -r --slurpfile stored "$storage/overlay-images/images.json" \
            --rawfile containers <(cat "$storage"/overlay-containers/*containers.json 2>/dev/null || :) \
            '.images[] | .id as $id | select(.pinned != true and ($containers | contains($id) | not))
            | select($stored[0] | any(.id == $id and (.names // []) == [])) | "\(.size) sha256:\($id)"' 2>/dev/null || :
}
