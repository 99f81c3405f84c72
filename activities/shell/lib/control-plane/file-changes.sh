# Changes files so that a rollback can restore them. For each file, STEP_DIR has the original under before/, and the
# old and new SHA-256 under hashes/. Both are on disk before the file changes.

# This step's directory on the node.
declare STEP_DIR

# Checks the node's identity and takes its lock. Ends a rollback of a step that has not started.
# Arguments: NODE run|rollback STEP [or-renamed]
changes::begin() {
    RUN_DIR=$ROOT/var/lib/cpr-runbooks/$CPR_RUN
    STEP_DIR=$RUN_DIR/$3
    cpr::expect_node "$1" "${4:-}"
    cpr::lock
    if [ "$2" = run ]; then
        cpr::refuse_if_aborted
        changes::require_space "$ROOT/var/lib"
        mkdir -p "$STEP_DIR"
        return 0
    fi
    # An attempt that lost its worker may still be waiting for the lock. On a full disk, it refuses anyway.
    { mkdir -p "$RUN_DIR" && : >"$RUN_DIR/aborted"; } || [ ! -d "$STEP_DIR" ]
    if [ ! -d "$STEP_DIR" ] || [ -z "$(ls -A "$STEP_DIR")" ]; then
        changes::finish 'the step had changed nothing, so there is nothing to roll back'
    fi
}

# Reports what the script did, and exits.
# Arguments: SENTENCE
changes::finish() {
    cpr::log "$1"
    cpr::report output "$1"
    cpr::finish ok
}

# Runs a command unless it has already succeeded in this step, so that a retry does not restart a working program.
# Arguments: NAME COMMAND...
changes::once() {
    if [ ! -e "$STEP_DIR/$1.done" ]; then
        "${@:2}"
        : >"$STEP_DIR/$1.done"
    fi
}

# Refuses if the file system is full or read-only.
# Arguments: DIRECTORY
changes::require_space() {
    [ -w "$1" ] || cpr::refuse "${1#"$ROOT"} is missing or read-only"
    (($(file::free_bytes "$1") >= 2 ** 22)) || cpr::refuse "the disk of ${1#"$ROOT"} is full: free at least 4 MiB"
}

# Succeeds if the file has the content that this step gave it.
# Arguments: FILE
changes::is_applied() {
    local hashes=$STEP_DIR/hashes${1#"$ROOT"}
    [[ -f $hashes && $(<"$hashes") == *" $(file::sha256 "$1")" ]]
}

# Refuses unless the file can be changed, or already was. Check all files of a step before changing the first.
# Arguments: FILE EXPECTED_SHA256|missing
changes::check() {
    local path=${1#"$ROOT"}
    [ ! -L "$1" ] || cpr::refuse "$path is a symbolic link to $(readlink "$1"): correct that file manually"
    [[ -f $1 || ! -e $1 ]] || cpr::refuse "$path is not a regular file"
    if changes::is_applied "$1"; then
        return 0
    fi
    [ "$(file::sha256 "$1")" = "$2" ] || cpr::refuse "$path has changed since the plan was made"
    while [ ! -e "$ROOT${path%/*}/" ]; do
        path=${path%/*}
    done
    changes::require_space "$ROOT${path%/*}/"
}

# Gives a file the content of another. It keeps its mode and owner; a new file gets those of SOURCE.
# Arguments: FILE EXPECTED_SHA256|missing SOURCE
changes::replace() {
    changes::check "$1" "$2"
    if ! changes::is_applied "$1"; then
        changes::save "$1" "$2" "$(file::sha256 "$3")"
        changes::install "$3" "$1"
    fi
}

# Removes a file.
# Arguments: FILE EXPECTED_SHA256
changes::remove() {
    changes::check "$1" "$2"
    if ! changes::is_applied "$1"; then
        changes::save "$1" "$2" missing
        rm -f "$1"
        sync "${1%/*}"
    fi
}

# Keeps the original, and records the change.
# Arguments: FILE OLD_SHA256 NEW_SHA256
changes::save() {
    local path=${1#"$ROOT"}
    mkdir -p "$STEP_DIR"/{before,hashes}"${path%/*}"
    if [ -e "$1" ]; then
        changes::install "$1" "$STEP_DIR/before$path"
    fi
    cpr::write_file "$STEP_DIR/hashes$path" "$2 $3"
}

# Copies a file atomically. The temporary name starts with a dot, because the kubelet would run any other as a manifest.
# Arguments: SOURCE FILE
changes::install() {
    local partial=${2%/*}/.${2##*/}.cpr-$CPR_RUN
    cpr::remove_on_exit "$partial"
    mkdir -p "${2%/*}"
    cp --remove-destination --preserve=mode,ownership "$1" "$partial"
    if [ -e "$2" ]; then
        chown --reference="$2" "$partial"
        chmod --reference="$2" "$partial"
    fi
    sync "$partial"
    file::replace "$partial" "$2"
}

# Enables or masks a unit, and records its new state and the command that undoes that.
# Arguments: UNIT enable|mask
changes::set_unit() {
    local -A records=([enable]='enabled disable' [mask]='masked unmask')
    if [ "$(systemctl is-enabled "$1" || :)" != "${records[$2]% *}" ]; then
        cpr::write_file "$STEP_DIR/$1.unit" "$1 ${records[$2]}"$'\n'
        systemctl "$2" "$1"
        sync -f "$ROOT/etc"
    fi
}

# Prints those records, one per line.
changes::list_units() {
    find "$STEP_DIR" -maxdepth 1 -name '*.unit' -exec cat {} +
}

# Prints the path on the node of each file that this step has changed.
changes::list() {
    if [ -d "$STEP_DIR/hashes" ]; then
        find "$STEP_DIR/hashes" -type f -not -name "*.cpr-$CPR_RUN" -printf '/%P\n' | sort
    fi
}

# Restores the originals. Refuses before the first if one would overwrite somebody else's edit.
changes::restore() {
    local path paths old unit undo changed=()
    mapfile -t paths < <(changes::list)
    for path in "${paths[@]}"; do
        old=$(cut -d ' ' -f 1 "$STEP_DIR/hashes$path")
        [ "$(file::sha256 "$ROOT$path")" != "$old" ] || continue
        if [ -L "$ROOT$path" ] || ! changes::is_applied "$ROOT$path"; then
            cpr::refuse "$path was edited after this run changed it. The originals are in ${STEP_DIR#"$ROOT"}/before"
        fi
        [ "$(file::sha256 "$STEP_DIR/before$path")" = "$old" ] || cpr::refuse "the saved copy of $path is damaged"
        changed+=("$path")
    done
    for path in "${changed[@]}"; do
        if [ -e "$STEP_DIR/before$path" ]; then
            changes::install "$STEP_DIR/before$path" "$ROOT$path"
        else
            rm "$ROOT$path"
        fi
    done
    while read -r unit _ undo; do
        systemctl "$undo" "$unit"
    done < <(changes::list_units)
}
