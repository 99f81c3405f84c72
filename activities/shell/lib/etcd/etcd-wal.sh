# Reads etcd's write-ahead log as raw bytes, like etcd-files.sh reads its database.
# uses: etcd-files

# The awk program, defined below.
declare WAL_AWK

# The WAL: frames of a length and a protobuf record. Record types: metadata (1), entry (2), commit state (3), checksum
# (4), snapshot (5). Fields are found by number, because etcd versions differ in which ones they omit. The fact `wal`
# is:
#   ok: read to its end. After a crash, the last record may be incomplete.
#   damaged: a record is not valid protobuf, or does not fill its frame.
#   unknown: a record is valid but not understood, or the file could not be read.
read -r -d '' WAL_AWK <<'AWK' || :
function stop(reason) {
    problem = reason
    exit
}
function byte(at) {
    if (at >= file_size) stop("")
    while (at >= loaded) {
        if ((getline) <= 0) stop("unknown")
        loaded += length($0) / 2
    }
    return value[substr($0, at % 4096 * 2 + 1, 2)]
}
# Returns a string, because awk numbers cannot hold 64 bits.
function id(    b, rest, bits, s) {
    do {
        b = byte(cursor++)
        rest += b % 128 * 2 ^ bits
        for (bits += 7; bits >= 4; bits -= 4) {
            s = sprintf("%x", rest % 16) s
            rest = int(rest / 16)
        }
    } while (b >= 128 && cursor < limit)
    s = sprintf("%x", rest) s
    sub(/^0+/, "", s)
    return s
}
# Stores the numeric fields of a message in `field`. Returns at the contents of the field `nested`, or at the end.
function read_fields(nested, as_ids,    tag, number, size) {
    split("", field)
    while (cursor < limit) {
        tag = varint()
        number = int(tag / 8)
        # The file is preallocated with zeros.
        if (tag == 0) stop("")
        if (tag % 8 == 0) field[number] = as_ids ? id() : varint()
        else if (tag % 8 == 1) cursor += 8
        else if (tag % 8 == 5) cursor += 4
        else if (tag % 8 == 2) {
            size = varint()
            if (number == nested && cursor + size <= limit) {
                limit = cursor + size
                return
            }
            cursor += size
        } else stop("damaged")
    }
    if (cursor > limit) stop("damaged")
}
BEGIN {
    for (frame = 0; (record_size = little(frame, 7)) > 0; frame = after) {
        if (record_size >= 2 ^ 31) stop("damaged")
        cursor = frame + 8
        limit = cursor + record_size
        after = limit + byte(frame + 7) % 8
        end = limit
        read_fields(3)
        type = field[1]
        if (type < 1 || type > 5) stop("unknown")
        # With a wrong length, the zeros at the end of the file would pass for the end of the log.
        if (limit != end || after % 8) stop(byte(cursor - 1) ? "damaged" : "")
        read_fields(-1, type == 1)
        if (type == 1) {
            member = field[1]
            cluster = field[2]
        }
        if (type == 2) {
            if (!field[2] || !field[3]) stop("unknown")
            term = field[2]
            last = field[3]
            ends[last] = after
        }
        if (type == 3) commit = field[3]
        if (type == 5 && field[1] > snapshot) {
            snapshot = field[1]
            snapshot_term = field[2]
        }
    }
    exit
}
END {
    if (cluster != "") print "member " member "\ncluster " cluster
    if (problem != "") {
        print "wal " problem
        exit
    }
    if (last) print "wal ok\nterm " term "\nindex " last
    if (snapshot) print "snapshotTerm " snapshot_term "\nsnapshotIndex " snapshot
    if (commit) print "commit " commit "\ncommitted " ends[commit] + 0
}
AWK

# Prints "name value" lines for one WAL file.
# awk closes the pipe early, and detects a failed read by the file's size.
# Arguments: FILE
etcd_files::wal_file_facts() {
    { basenc --base16 -w8192 "$1" || :; } | awk -v file_size="$(stat -Lc %s "$1")" "$BYTES_AWK"$'\n'"$WAL_AWK"
}

# Prints the paths of the two newest WAL files.
# Arguments: DIRECTORY
etcd_files::newest_wal_files() {
    if [ -d "$1/wal" ]; then
        find "$1/wal/" -maxdepth 1 -name '*.wal' | sort -r | awk 'NR <= 2'
    fi
}

# Prints "name value" lines for a member directory.
# The first occurrence of each fact wins. A new WAL file may lack some facts, which the previous file supplies.
# Arguments: DIRECTORY [MASTERS]
etcd_files::wal_facts() {
    local files file facts
    if ! files=$(etcd_files::newest_wal_files "$1"); then
        echo 'wal unknown'
        return 0
    fi
    [ -n "$files" ] || return 0
    while read -r file; do
        facts=$(etcd_files::wal_file_facts "$file")
        [ -n "$facts" ] || return 0
        facts+=$'\n'$(head -c "$(etcd_files::fact committed 0 <<<"$facts")" "$file" |
            etcd_files::newest_heartbeat "${2:-}")
        printf '%s\n' "$facts"
        if [[ $facts == *heartbeat* ]]; then
            return 0
        fi
    done <<<"$files"
}
