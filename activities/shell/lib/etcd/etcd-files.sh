# Determines how recent a data directory or snapshot is. Files are parsed as raw bytes, because etcd's tools lock or
# modify them and are available only inside a pod. Never prints keys or values. etcd-wal.sh reads the log.

# awk programs, defined below.
declare BYTES_AWK DATABASE_AWK

read -r -d '' BYTES_AWK <<'AWK' || :
BEGIN {
    for (i = 0; i < 256; i++) value[sprintf("%02X", i)] = i
    CONVFMT = OFMT = "%.0f"
}
function little(at, size,    n) {
    while (size-- > 0) n = n * 256 + byte(at + size)
    return n
}
function varint(    n, scale, b) {
    scale = 1
    do {
        b = byte(cursor++)
        n += b % 128 * scale
        scale *= 128
    } while (b >= 128)
    return n
}
AWK

# bbolt: a meta page points to the root, whose leaves are buckets. Keys in the `key` bucket are sorted and start with
# their revision.
read -r -d '' DATABASE_AWK <<'AWK' || :
function byte(at,    block, command) {
    block = int(at / 4096)
    if (!(block in blocks)) {
        command = "dd if=\"$FILE\" bs=4096 count=1 status=none skip=" block " | basenc --base16 -w0"
        if (++reads > 20000 || (command | getline blocks[block]) <= 0) exit
        close(command)
    }
    return value[substr(blocks[block], at % 4096 * 2 + 1, 2)]
}
function big(at, size,    i, n) {
    for (i = 0; i < size; i++) n = n * 256 + byte(at + i)
    return n
}
# bbolt uses the byte order of the machine, which is big-endian on IBM Z.
function native(at, size) { return big_endian ? big(at, size) : little(at, size) }
function page_type(at) { return native(at + 8, 2) }
function text(at, size,    s) {
    if (size > 4096) exit
    while (size-- > 0) s = s sprintf("%c", byte(at++))
    return s
}
function page(id) {
    if (id < 2 || native(id * page_size, 8) != id) exit
    return id * page_size
}
function check(at, depth) { if (depth > 16 || (page_type(at) != 1 && page_type(at) != 2)) exit }
function child(element) { return page(native(element + 8, 8)) }
function walk(at, bucket, depth,    count, i, element) {
    count = native(at + 10, 2)
    check(at, depth)
    if (++walked > 200) exit
    if (bucket == "key" && !depth) keys = at
    for (i = (bucket == "key" && count > 0 ? count - 1 : 0); i < count; i++) {
        element = at + 16 + 16 * i
        if (page_type(at) == 1) walk(child(element), bucket, depth + 1)
        else leaf(bucket, element + native(element + 4, 4), native(element + 8, 4), native(element + 12, 4))
    }
}
function last_leaves(at, depth,    i) {
    check(at, depth)
    if (page_type(at) == 2) {
        print at, (native(at + 12, 4) + 1) * page_size
        fflush()
        if (++leaves >= 1024) exit
        return
    }
    for (i = native(at + 10, 2); i > 0; i--) last_leaves(child(at + 16 * i), depth + 1)
}
function revision_in(at, i) { return big(at + 16 * i + native(at + 16 * i + (page_type(at) == 2 ? 4 : 0), 4), 8) }
function holds(at, wanted, depth,    low, high, middle) {
    check(at, depth)
    low = 1
    for (high = native(at + 10, 2); low < high;) {
        middle = int((low + high + 1) / 2)
        if (revision_in(at, middle) <= wanted) low = middle
        else high = middle - 1
    }
    return page_type(at) == 1 ? holds(child(at + 16 * low), wanted, depth + 1) : high && revision_in(at, low) == wanted
}
function fact(line) { if (mode == "facts") print line }
function leaf(bucket, key, key_size, size,    name, at) {
    if (bucket == "key") return reached(key)
    name = text(key, key_size)
    at = key + key_size
    if (bucket == "meta" && name ~ /CompactRev$/) reached(at)
    if (bucket == "meta" && name == "consistent_index") fact("applied " big(at, 8))
    if (bucket == "meta" && name == "storageVersion" || bucket == "cluster" && name == "clusterVersion")
        fact("version " text(at, size))
    if (bucket == "members") fact("listed " name " " text(at, size))
    if (bucket == "members_removed") fact("removed " name)
    if (bucket == "alarm") fact("alarm " (byte(at - 1) == 1 ? "NOSPACE" : "CORRUPT"))
    # A small bucket has no page of its own.
    if (bucket == "" && name ~ /^(alarm|cluster|key|meta|members|members_removed)$/)
        walk(native(at, 8) ? page(native(at, 8)) : at + 16, name, 0)
}
# A stored revision is two numbers joined by "_". Anything else comes from a damaged or reused page.
function reached(at) {
    if (byte(at + 8) != 95 || big(at, 8) >= 2 ^ 53) exit
    if (big(at, 8) > revision) revision = big(at, 8)
}
function is_meta(at) { return native(at + 16, 4) == 3977042669 }
BEGIN {
    big_endian = 1
    if (!is_meta(0) && !is_meta(page_size)) big_endian = 0
    if (is_meta(0)) page_size = native(24, 4)
    meta = is_meta(0) && (!is_meta(page_size) || native(64, 8) > native(page_size + 64, 8)) ? 0 : page_size
    if (is_meta(meta) && native(meta + 20, 4) != 2) {
        fact("database unknown")
        exit
    }
    if (!is_meta(meta) || native(meta + 56, 8) * page_size > file_size) exit
    walk(page(native(meta + 32, 8)), "", 0)
    if (revision) fact("revision " revision)
    if (mode == "leaves") last_leaves(keys, 0)
    while (mode == "lookup" && (getline) > 0) if (!($1 in found) && holds(keys, $2 + 0, 0)) {
        found[$1]
        print $1
    }
    complete = 1
    exit
}
END { exit mode == "lookup" && !complete }
AWK

# `facts`: prints "name value" lines.
# `leaves`: prints the offset and size of the newest leaves.
# `lookup`: reads "name revision" lines, and prints the names whose revision is stored.
# Arguments: FILE facts|leaves|lookup
etcd_files::read_database() {
    FILE=$1 awk -v mode="$2" -v page_size="$(getconf PAGESIZE)" -v file_size="$(stat -Lc %s "$1")" \
        "$BYTES_AWK"$'\n'"$DATABASE_AWK"
}

# Prints the output of FUNCTION for the file.
# A running etcd reuses pages while they are being read, so an incomplete read is retried if the file changed.
# Complete output contains WORD.
# Arguments: WORD FUNCTION FILE [ARGUMENT]
etcd_files::read_until() {
    local modified output
    for _ in {1..10}; do
        modified=$(stat -Lc %y "$3")
        output=$("${@:2}") || :
        if [[ $'\n'$output == *$'\n'"$1 "* ]] || [ "$(stat -Lc %y "$3")" = "$modified" ]; then
            break
        fi
    done
    if [ -n "$output" ]; then
        printf '%s\n' "$output"
    fi
}

# Prints "name value" lines, without `revision` if the database is unreadable.
# Arguments: FILE
etcd_files::database_facts() {
    if [ -f "$1" ]; then
        etcd_files::read_until revision etcd_files::read_database "$1" facts
    fi
}

# Prints the first value with this name in the facts on standard input.
# Arguments: NAME [DEFAULT]
etcd_files::fact() {
    awk -v name="$1" -v result="${2:-}" '$1 == name && !seen++ { result = $2 } END { print result }'
}

# Prints "heartbeat TIME" for the data on standard input. The names in MASTERS are separated by |.
# File times only reflect the last copy or restart, so the data is dated by kubelet Leases: every ten seconds, each
# kubelet writes its name, the 40 s lease duration and the time. Every write acknowledged earlier is also in the data.
# Arguments: MASTERS
etcd_files::newest_heartbeat() {
    { grep -zaoP "($1)"'\x10\x28\x22[\x08-\x0c]\x08\K[\x80-\xff]{4}[\x01-\x0f](?=\x10)' || :; } | od -An -v -tu1 -w6 |
        awk '{ n = 0; for (i = 5; i > 0; i--) n = n * 128 + $i % 128; if (n > newest) newest = n }
            END { if (newest) printf "heartbeat %.0f\n", newest }'
}

# Prints "heartbeat TIME", or returns 1.
# The newest revisions can be anywhere in the file, so the tree is followed from its end.
# Arguments: FILE MASTERS
etcd_files::database_heartbeat() {
    local leaves leaf found
    while mapfile -t -n 32 leaves && [ ${#leaves[@]} != 0 ]; do
        found=$(for leaf in "${leaves[@]}"; do
            dd if="$1" bs=1M iflag=skip_bytes,count_bytes skip="${leaf% *}" count="${leaf#* }" status=none
        done | etcd_files::newest_heartbeat "$2")
        if [ -n "$found" ]; then
            echo "$found"
            return
        fi
    done < <(etcd_files::read_database "$1" leaves 2>/dev/null)
    return 1
}
