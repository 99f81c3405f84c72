# Reads kubeadm's ConfigMaps, the API server's CAs and this master's mirror pods from etcd's files. That needs no API, no
# etcd and no copy, and works on a damaged database. Only the fields that the decoder lists are printed, so no other
# object's bytes can be.

# The programs of stored::print_objects, defined below.
declare SELECT_RECORDS_AWK DECODE_RECORDS_AWK

# Reads grep's "OFFSET:MATCH" lines. Prints "OFFSET KEY" for the last few records of each key, and for a pod only if it
# may have been ready. The offset is that of the byte after the key.
read -r -d '' SELECT_RECORDS_AWK <<'AWK' || :
function keep(offset, key) { kept[key, count[key]++ % 4] = sprintf("%.0f", offset + length(key)) }
{
    offset = $0 + 0
    key = substr($0, index($0, ":") + 1, length($0) - index($0, ":") - 1)
    if (key ~ /^\/registry\/pods\//) { pod = key; podAt = offset }
    else if (key ~ /^\/registry\//) keep(offset, key)
    else if (pod != "" && offset - podAt < 32768) { keep(podAt, pod); pod = "" }
}
END {
    for (key in count)
        for (i = (count[key] > 4 ? count[key] - 4 : 0); i < count[key]; i++) print kept[key, i % 4], key
}
AWK

# Reads "@ KEY" and then the bytes after that key in decimal. Prints "object KEY REVISION", and "NAME VALUE" for each
# wanted field of the Protocol Buffers message. A record in the WAL has no revision.
read -r -d '' DECODE_RECORDS_AWK <<'AWK' || :
function want(kind, fields,    list, i, pair, path) {
    for (i = split(fields, list, " "); i > 0; i--) {
        split(list[i], pair, "=")
        path = kind "." pair[1]
        names[path] = pair[2]
        while (sub(/\.[0-9]+$/, "", path)) messages[path] = 1
    }
}
function varint(    value, scale, byte) {
    for (scale = 1; at < size; scale *= 128) {
        byte = bytes[at++]
        value += byte % 128 * scale
        if (byte < 128) break
    }
    return value
}
function text(end,    value, byte) {
    while (at < end) {
        byte = bytes[at++]
        if (byte < 32 && byte != 9 && byte != 10) isDamaged = 1
        value = value (byte == 10 ? "\\n" : byte == 92 ? "\\\\" : sprintf("%c", byte))
    }
    return value
}
function walk(path, end,    tag, field, value, stop) {
    while (at < end && !isDamaged) {
        tag = varint()
        field = path "." int(tag / 8)
        value = varint()
        stop = at + (tag % 8 == 2 ? value : 0)
        if ((tag % 8 != 0 && tag % 8 != 2) || tag < 8 || stop > end) isDamaged = 1
        else if (field in names) output = output names[field] " " (tag % 8 ? text(stop) : value) "\n"
        else if (field in messages) walk(field, stop)
        at = stop
    }
}
function decode(    tag, value, revision) {
    at = isDamaged = revision = 0
    do {
        tag = varint()
        value = varint()
        if (tag == 24) revision = value
    } while (tag % 8 == 0 && at < 64 && at < size)
    if (at + value > size || bytes[at] " " bytes[at + 1] " " bytes[at + 2] " " bytes[at + 3] != "107 56 115 0") return
    output = sprintf("object %s %.0f\n", key, revision)
    value += at
    at += 4
    walk(key ~ /^\/registry\/pods\// ? "pod" : "map", value)
    if (!isDamaged) printf "%s", output
}
BEGIN {
    want("map", "2.2.1=entry 2.2.2=data")
    want("pod", "2.2.1.1=volume 2.2.1.2.1.1=hostPath 2.2.1.2.1.2=type 2.2.2.1=container 2.2.2.2=image 2.2.2.3=word")
    want("pod", "2.2.2.4=word 2.2.2.7.1=variable 2.2.2.7.2=value 2.2.2.8.1.2.1=limit 2.2.2.8.2.2.1=request")
    want("pod", "2.2.2.9.1=mount 2.2.2.9.2=readOnly 2.2.2.9.3=mountPath 2.3.2.1=condition 2.3.2.2=status")
}
$1 == "@" { if (size) decode(); key = $2; size = 0; next }
{ for (i = 1; i <= NF; i++) bytes[size++] = $i + 0 }
END { if (size) decode() }
AWK

# Succeeds if a data directory holds a kubeadm cluster, and not an empty etcd. One that is too large to search does.
# Arguments: DIRECTORY
stored::has_cluster() {
    local code=0 files=("$1"/member/snap/db)
    [ -f "${files[0]}" ] || return 1
    mapfile -tO 1 files < <(compgen -G "$1/member/wal/*.wal" || :)
    timeout 3 grep -qzF /registry/clusterrolebindings/kubeadm: "${files[@]}" || code=$?
    [ "$code" != 1 ]
}

# Prints the objects in the database, and then those in the WAL in the order in which they were written.
# Arguments: DATA_DIRECTORY
stored::print_objects() {
    local key file offset name patterns=(-e $'\x0fContainersReady\x12\x04True') keys=()
    for name in $COMPONENTS; do
        keys+=("pods/kube-system/$name-$NODE")
    done
    for key in configmaps/kube-system/{kube{adm,let}-config,extension-apiserver-authentication} "${keys[@]}"; do
        patterns+=(-e "/registry/$key"$'\x10' -e "/registry/$key"$'\x12')
    done
    for file in "$1"/member/snap/db "$1"/member/wal/*.wal; do
        [ -f "$file" ] || continue
        { timeout 4 grep -abozF "${patterns[@]}" "$file" || :; } | tr '\0' '\n' | awk "$SELECT_RECORDS_AWK" |
            while read -r offset key; do
                echo "@ $key"
                od -An -v -tu1 -w1024 -j "$offset" -N 32768 "$file"
            done
    done | awk "$DECODE_RECORDS_AWK"
}
