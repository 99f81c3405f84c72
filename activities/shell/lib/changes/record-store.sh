# Stores the last known good configuration. A generation is one file, generation-NUMBER-TIME-SHA256, with these lines:
#   file PROGRAM ROLE STATE PATH    see FILE_STATES; the copy is files/STATE
#   started PROGRAM TIME            identifies the process that ran with those files
#   version PROGRAM TEXT
#   machine NAME VALUE...
# uses: tracked-files

RECORD_DIR=/var/lib/control-plane-recovery/configuration
KEPT_GENERATIONS=5
# The newest generation's name, and why it cannot be used.
RECORD_NAME=''
RECORD_DAMAGE=''
# Its lines, and the state and role of each "PROGRAM PATH". Empty if it is damaged.
RECORD_LINES=()
declare -A RECORDED_STATES=()
declare -A RECORDED_ROLES=()

# Succeeds if no other user can read or replace the files in a directory.
# Arguments: DIRECTORY
record::is_private() {
    [[ ! -L $1 && -O $1 && $(exec stat -c %a -- "$1") == 700 ]]
}

# Succeeds if the record's directory is private, and no symbolic link leads out of it.
record::has_safe_directory() {
    record::is_private "$ROOT$RECORD_DIR" && [ ! -L "$ROOT$RECORD_DIR/files" ]
}

# Succeeds if a copy that was measured has the content, mode and owner in its name.
# Arguments: PATH
record::is_intact() {
    [[ ! -L $ROOT$1 && ${FILE_STATES[$1]:-} == "${1##*/}" ]]
}

# Reads and verifies the newest generation. An older one is no substitute, because it may predate an upgrade.
record::load() {
    local generations=("$ROOT$RECORD_DIR"/generation-*) newest kind program role state path copies=()
    newest=${generations[-1]}
    [ -e "$newest" ] || return 0
    RECORD_NAME=${newest##*/}
    if ! record::has_safe_directory; then
        RECORD_DAMAGE="$RECORD_DIR is not a private directory"
        return 0
    fi
    if [[ ! -f $newest || ! $RECORD_NAME =~ ^generation-[0-9]{8}-[0-9]{1,11}-$(file::sha256 "$newest")$ ]]; then
        RECORD_DAMAGE='its list of files does not match its checksum'
        return 0
    fi
    while read -r kind program role state path; do
        [ "$kind" = file ] || continue
        RECORDED_STATES["$program $path"]=$state
        RECORDED_ROLES["$program $path"]=$role
        copies+=("$RECORD_DIR/files/$state")
    done <"$newest"
    tracked::measure "$RECORD_DIR" "${copies[@]}"
    for path in "${!RECORDED_STATES[@]}"; do
        state=${RECORDED_STATES[$path]}
        if [[ $state == *-* ]] && ! record::is_intact "$RECORD_DIR/files/$state"; then
            RECORD_DAMAGE="the copy of ${path#* } is missing or altered"
            RECORDED_STATES=()
            RECORDED_ROLES=()
            return 0
        fi
    done
    mapfile -t RECORD_LINES <"$newest"
}

# Ends the background job that writes the record.
# Arguments: MESSAGE
record::fail() {
    echo "$1" >&2
    exit 1
}

# Adds a generation, unless it equals the newest. It appears in one rename, after its copies are on disk.
# Arguments: FILE NOW
record::store() {
    local directory=$ROOT$RECORD_DIR sum kind state path number=0 name
    local -A copied=()
    sum=$(file::sha256 "$1")
    [[ -n $RECORD_DAMAGE || $RECORD_NAME != *-"$sum" ]] || return 0
    # etcd may be on the same file system.
    [ "$(file::free_bytes "$directory")" -ge $((64 * 2 ** 20)) ] || record::fail "$RECORD_DIR has less than 64 MiB free"
    mkdir -p "$directory/files" "$directory/new"
    while read -r kind _ _ state path; do
        if [[ $kind == file && $state == *-* ]] && ! record::is_intact "$RECORD_DIR/files/$state"; then
            cp -fL --preserve=mode,ownership -- "$ROOT$path" "$directory/new/$state"
            copied["$RECORD_DIR/new/$state"]=$path
        fi
    done <"$1"
    if [ ${#copied[@]} != 0 ]; then
        tracked::measure "${!copied[@]}"
        for path in "${!copied[@]}"; do
            record::is_intact "$path" || record::fail "${copied[$path]} changed while it was copied"
        done
        sync "$directory"/new/*
        mv -f "$directory"/new/* "$directory/files"
    fi
    cp "$1" "$directory/new/list"
    sync "$directory/new/list" "$directory/files"
    if [[ $RECORD_NAME =~ ^generation-([0-9]{8})- ]]; then
        number=$((10#${BASH_REMATCH[1]}))
    fi
    printf -v name 'generation-%08d-%s-%s' $((number + 1)) "$2" "$sum"
    mv -T "$directory/new/list" "$directory/$name"
    sync "$directory"
}

# Removes old generations, copies that none refers to, and what an interrupted attempt left.
record::prune() {
    local directory=$ROOT$RECORD_DIR generations unused file kept='' left
    generations=("$directory"/generation-*)
    unused=("$directory/new")
    left=${#generations[@]}
    for file in "${generations[@]}"; do
        if ((left-- > KEPT_GENERATIONS)) || [[ ! -f $file || ! $file =~ /generation-[0-9]{8}-[-0-9a-f]+$ ]]; then
            unused+=("$file")
        else
            kept+=$(<"$file")
        fi
    done
    for file in "$directory"/files/*; do
        [[ $kept == *" ${file##*/} "* ]] || unused+=("$file")
    done
    rm -rf -- "${unused[@]}"
}
