# Stands before the scripts that must know how far a data directory or a snapshot has come. The files are read as bytes and never opened
# by etcd's tools, which lock or change them, and which a master has only inside a pod. No key and no value is printed.
read -r -d '' bytes_awk <<'AWK' || :
BEGIN { for (i = 0; i < 256; i++) value[sprintf("%02X", i)] = i; CONVFMT = OFMT = "%.0f" }
function little(at, size,    n) { while (size-- > 0) n = n * 256 + byte(at + size); return n }
function varint(    n, scale, b) { scale = 1; do { b = byte(cursor++); n += b % 128 * scale; scale *= 128 } while (b >= 128); return n }
AWK

# bbolt: a meta page names the root, whose leaves are buckets. The keys of the bucket `key` begin with their revision, and are sorted.
read -r -d '' database_awk <<'AWK' || :
function byte(at,    block, command) {
    block = int(at / 4096)
    if (!(block in blocks)) {
        command = "dd if=\"$FILE\" bs=4096 count=1 status=none skip=" block " | basenc --base16 -w0"
        if (++reads > 200 || (command | getline blocks[block]) <= 0) exit
        close(command)
    }
    return value[substr(blocks[block], at % 4096 * 2 + 1, 2)]
}
function big(at,    i, n) { for (i = 0; i < 8; i++) n = n * 256 + byte(at + i); return n }
function text(at, size,    s) { if (size > 4096) exit; while (size-- > 0) s = s sprintf("%c", byte(at++)); return s }
function page(id) { if (id < 2 || little(id * page_size, 8) != id) exit; return id * page_size }
function walk(at, bucket, depth,    count, i, element, key) {
    count = little(at + 10, 2)
    if (depth > 16 || (byte(at + 8) != 1 && byte(at + 8) != 2)) exit
    for (i = (bucket == "key" && count > 0 ? count - 1 : 0); i < count; i++) {
        element = at + 16 + 16 * i
        if (byte(at + 8) == 1) walk(page(little(element + 8, 8)), bucket, depth + 1)
        else leaf(bucket, element + little(element + 4, 4), little(element + 8, 4), little(element + 12, 4))
    }
}
function leaf(bucket, key, key_size, size,    name, at) {
    if (bucket == "key") return reached(big(key))
    name = text(key, key_size); at = key + key_size
    if (bucket == "meta" && name ~ /CompactRev$/) reached(big(at))
    if (bucket == "members") print "listed", name, text(at, size)
    if (bucket == "members_removed") print "removed", name
    # A small bucket has no page of its own.
    if (bucket == "" && name ~ /^(key|meta|members|members_removed)$/) walk(little(at, 8) ? page(little(at, 8)) : at + 16, name, 0)
}
function reached(n) { if (n > revision) revision = n }
function is_meta(at) { return little(at + 16, 4) == 3977042669 }
BEGIN {
    if (is_meta(0)) page_size = little(24, 4)
    meta = is_meta(0) && (!is_meta(page_size) || little(64, 8) > little(page_size + 64, 8)) ? 0 : page_size
    if (!is_meta(meta) || little(meta + 56, 8) * page_size > file_size) exit
    walk(page(little(meta + 32, 8)), "", 0)
    if (revision) print "revision", revision
}
AWK
database_facts() { # FILE: without a line `revision` it cannot be read
    [ -f "$1" ] || return 0
    FILE=$1 awk -v page_size="$(getconf PAGESIZE)" -v file_size="$(stat -Lc %s "$1")" "$bytes_awk"$'\n'"$database_awk"
}

# The write-ahead log: frames of a length and a record, which is whose log it is (1), an entry (2), what is committed (3) or a snapshot (5).
read -r -d '' log_awk <<'AWK' || :
function byte(at) {
    while (at >= NR * 4096) if ((getline) <= 0) exit
    return value[substr($0, at % 4096 * 2 + 1, 2)]
}
function field(tag) { if (byte(cursor++) != tag) exit; return varint() }
# As text: 64 bits do not fit into a number of awk.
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
# The first line of a name counts: a file that was only just begun tells too little, and the one before it tells the rest.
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

# The time of a file is that of its last copy or restart. The data has a clock of its own: every ten seconds each kubelet writes the
# time into its Lease, after its name and the 40 seconds for which that holds. Whatever was acknowledged before is in the data, too.
heartbeat_in() { # MASTERS, with | between them; the data on standard input
    { grep -zaoP "($1)"'\x10\x28\x22[\x08-\x0c]\x08\K[\x80-\xff]{4}[\x01-\x0f](?=\x10)' || :; } | od -An -v -tu1 -w6 |
        awk '{ n = 0; for (i = 5; i > 0; i--) n = n * 128 + $i % 128; if (n > newest) newest = n }
            END { if (newest) printf "heartbeat %.0f\n", newest }'
}

trailer_of() { tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n'; }
is_whole() { [ "$(head -c -32 "$1" | sha256sum | cut -d' ' -f1)" = "$(trailer_of "$1")" ]; } # SNAPSHOT
