# Determines how recent a data directory or snapshot is. Files are parsed as raw bytes, because etcd's tools lock or
# modify them and are available only inside a pod. Never prints keys or values.
read -r -d '' bytes_awk <<'AWK' || :
BEGIN { for (i = 0; i < 256; i++) value[sprintf("%02X", i)] = i; CONVFMT = OFMT = "%.0f" }
function little(at, size,    n) { while (size-- > 0) n = n * 256 + byte(at + size); return n }
function varint(    n, scale, b) { scale = 1; do { b = byte(cursor++); n += b % 128 * scale; scale *= 128 } while (b >= 128); return n }
AWK

# bbolt: a meta page points to the root, whose leaves are buckets. Keys in the `key` bucket are sorted and start with
# their revision.
read -r -d '' database_awk <<'AWK' || :
function byte(at,    block, command) {
    block = int(at / 4096)
    if (!(block in blocks)) {
        command = "dd if=\"$FILE\" bs=4096 count=1 status=none skip=" block " | basenc --base16 -w0"
        if (++reads > 20000 || (command | getline blocks[block]) <= 0) exit
        close(command)
    }
    return value[substr(blocks[block], at % 4096 * 2 + 1, 2)]
}
function big(at,    i, n) { for (i = 0; i < 8; i++) n = n * 256 + byte(at + i); return n }
function text(at, size,    s) { if (size > 4096) exit; while (size-- > 0) s = s sprintf("%c", byte(at++)); return s }
function page(id) { if (id < 2 || little(id * page_size, 8) != id) exit; return id * page_size }
function check(at, depth) { if (depth > 16 || (byte(at + 8) != 1 && byte(at + 8) != 2)) exit }
function child(element) { return page(little(element + 8, 8)) }
function walk(at, bucket, depth,    count, i, element) {
    count = little(at + 10, 2)
    check(at, depth)
    if (++walked > 200) exit
    if (bucket == "key" && !depth) keys = at
    for (i = (bucket == "key" && count > 0 ? count - 1 : 0); i < count; i++) {
        element = at + 16 + 16 * i
        if (byte(at + 8) == 1) walk(child(element), bucket, depth + 1)
        else leaf(bucket, element + little(element + 4, 4), little(element + 8, 4), little(element + 12, 4))
    }
}
function last_leaves(at, depth,    i) {
    check(at, depth)
    if (byte(at + 8) == 2) { print at, (little(at + 12, 4) + 1) * page_size; fflush(); if (++leaves >= 1024) exit; return }
    for (i = little(at + 10, 2); i > 0; i--) last_leaves(child(at + 16 * i), depth + 1)
}
function revision_in(at, i) { return big(at + 16 * i + little(at + 16 * i + (byte(at + 8) == 2 ? 4 : 0), 4)) }
function holds(at, wanted, depth,    low, high, middle) {
    check(at, depth)
    low = 1
    for (high = little(at + 10, 2); low < high;) {
        middle = int((low + high + 1) / 2)
        if (revision_in(at, middle) <= wanted) low = middle; else high = middle - 1
    }
    return byte(at + 8) == 1 ? holds(child(at + 16 * low), wanted, depth + 1) : high && revision_in(at, low) == wanted
}
function fact(line) { if (mode == "facts") print line }
function leaf(bucket, key, key_size, size,    name, at) {
    if (bucket == "key") return reached(key)
    name = text(key, key_size); at = key + key_size
    if (bucket == "meta" && name ~ /CompactRev$/) reached(at)
    if (bucket == "members") fact("listed " name " " text(at, size))
    if (bucket == "members_removed") fact("removed " name)
    if (bucket == "alarm") fact("alarm " (byte(at - 1) == 1 ? "NOSPACE" : "CORRUPT"))
    # A small bucket has no page of its own.
    if (bucket == "" && name ~ /^(alarm|key|meta|members|members_removed)$/) walk(little(at, 8) ? page(little(at, 8)) : at + 16, name, 0)
}
# A stored revision is two numbers joined by "_". Anything else comes from a damaged or reused page.
function reached(at) { if (byte(at + 8) != 95 || big(at) >= 2 ^ 53) exit; if (big(at) > revision) revision = big(at) }
function is_meta(at) { return little(at + 16, 4) == 3977042669 }
BEGIN {
    if (is_meta(0)) page_size = little(24, 4)
    meta = is_meta(0) && (!is_meta(page_size) || little(64, 8) > little(page_size + 64, 8)) ? 0 : page_size
    if (!is_meta(meta) || little(meta + 56, 8) * page_size > file_size) exit
    walk(page(little(meta + 32, 8)), "", 0)
    if (revision) fact("revision " revision)
    if (mode == "leaves") last_leaves(keys, 0)
    while (mode == "lookup" && (getline) > 0) if (!($1 in found) && holds(keys, $2 + 0, 0)) { found[$1]; print $1 }
    complete = 1
    exit
}
END { exit mode == "lookup" && !complete }
AWK
# `leaves`: prints the offset and size of the newest leaves.
# `lookup`: reads "name revision" lines, and prints the names whose revision is stored.
read_database() { # FILE facts|leaves|lookup
    FILE=$1 awk -v mode="$2" -v page_size="$(getconf PAGESIZE)" -v file_size="$(stat -Lc %s "$1")" "$bytes_awk"$'\n'"$database_awk"
}
# A running etcd reuses pages while they are being read, so an incomplete read is retried if the file changed.
read_until() { # WORD FUNCTION FILE [ARGUMENT]: complete output contains WORD
    local modified output
    for _ in {1..10}; do
        modified=$(stat -Lc %y "$3")
        output=$("${@:2}") || :
        if [[ $'\n'$output == *$'\n'"$1 "* ]] || [ "$(stat -Lc %y "$3")" = "$modified" ]; then break; fi
    done
    [ -z "$output" ] || printf '%s\n' "$output"
}
database_facts() { [ ! -f "$1" ] || read_until revision read_database "$1" facts; } # FILE: no `revision` if unreadable

# The WAL: frames of a length and a record. Record types: metadata (1), entry (2), commit state (3), snapshot (5).
read -r -d '' log_awk <<'AWK' || :
function byte(at) {
    while (at >= NR * 4096) if ((getline) <= 0) exit
    return value[substr($0, at % 4096 * 2 + 1, 2)]
}
function field(tag) { if (byte(cursor++) != tag) exit; return varint() }
# Returns a string, because awk numbers cannot hold 64 bits.
function id(    b, rest, bits, s) {
    cursor++
    do {
        b = byte(cursor++); rest += b % 128 * 2 ^ bits
        for (bits += 7; bits >= 4; bits -= 4) { s = sprintf("%x", rest % 16) s; rest = int(rest / 16) }
    } while (b >= 128)
    s = sprintf("%x", rest) s; sub(/^0+/, "", s)
    return s
}
BEGIN {
    for (frame = 0; (size = little(frame, 4)) > 0; frame = after) {
        after = frame + 8 + size + byte(frame + 7) % 8; cursor = frame + 8
        type = field(8); field(16)
        if (type != 4) field(26)
        if (type == 1) { member = id(); cluster = id() }
        if (type == 2) { field(8); t = field(16); last = field(24); term = t; ends[last] = after }
        if (type == 3) { field(8); field(16); commit = field(24) }
        if (type == 5) { n = field(8); t = field(16); if (n > last) { last = n; term = t } }
    }
    exit
}
END {
    if (cluster != "") print "member " member "\ncluster " cluster
    if (last) print "term " term "\nindex " last
    if (commit) print "commit " commit "\ncommitted " ends[commit] + 0
}
AWK
log_file_facts() { { basenc --base16 -w8192 "$1" || :; } | awk "$bytes_awk"$'\n'"$log_awk"; }
log_files() { { find "$1/wal" -maxdepth 1 -name '*.wal' 2>/dev/null || :; } | sort -r | awk 'NR <= 2'; }
# The first occurrence of each fact wins. A new WAL file may lack some facts, which the previous file supplies.
log_facts() { # DIRECTORY [MASTERS]
    local file facts
    while read -r file; do
        facts=$(log_file_facts "$file")
        [ -n "$facts" ] || return 0
        facts+=$'\n'$(head -c "$(fact_of committed 0 <<<"$facts")" "$file" | heartbeat_in "${2:-}")
        printf '%s\n' "$facts"
        [[ $facts != *heartbeat* ]] || return 0
    done < <(log_files "$1")
}
fact_of() { awk -v name="$1" -v said="${2:-}" '$1 == name && !seen++ { said = $2 } END { print said }'; } # NAME [DEFAULT]

# File times only reflect the last copy or restart, so the data is dated by kubelet Leases: every ten seconds, each
# kubelet writes its name, the 40 s lease duration and the time. Every write acknowledged earlier is also in the data.
heartbeat_in() { # MASTERS, separated by |; the data on standard input
    { grep -zaoP "($1)"'\x10\x28\x22[\x08-\x0c]\x08\K[\x80-\xff]{4}[\x01-\x0f](?=\x10)' || :; } | od -An -v -tu1 -w6 |
        awk '{ n = 0; for (i = 5; i > 0; i--) n = n * 128 + $i % 128; if (n > newest) newest = n }
            END { if (newest) printf "heartbeat %.0f\n", newest }'
}

# The newest revisions can be anywhere in the file, so the tree is followed from its end.
database_heartbeat() { # FILE MASTERS
    local leaves leaf found
    while mapfile -t -n 32 leaves && [ ${#leaves[@]} != 0 ]; do
        found=$(for leaf in "${leaves[@]}"; do
            dd if="$1" bs=1M iflag=skip_bytes,count_bytes skip="${leaf% *}" count="${leaf#* }" status=none
        done | heartbeat_in "$2")
        if [ -n "$found" ]; then echo "$found"; return; fi
    done < <(read_database "$1" leaves 2>/dev/null)
    return 1
}
