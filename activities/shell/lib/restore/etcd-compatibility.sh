# Can this node's static pods use an older database? Prints only the names of encryption keys, never a key.
# uses: api-server etcd-files

# The quota in bytes (empty if there is none), and its name in the manifest. See platform::find_etcd_quota.
declare ETCD_QUOTA ETCD_QUOTA_SETTING
# An awk program, defined below.
declare ENCRYPTED_AWK

# A stored object consists of its path, three numbers (the second is its revision), and its value, which starts with the
# name of its encryption key. The input has one such record per line, as decimal bytes.
read -r -d '' ENCRYPTED_AWK <<'AWK' || :
function byte(at) { return $at + 0 }
{
    path = prefix = ""
    for (cursor = 1; $cursor != 16 && cursor <= NF; cursor++) path = path sprintf("%c", $cursor + 0)
    for (n = 1; n <= 4; n++) {
        cursor++
        number[n] = varint()
    }
    for (; cursor <= NF; cursor++) prefix = prefix sprintf("%c", $cursor + 0)
    # OpenShift's own API servers get their keys from the restored data.
    if (path ~ /^\/+openshift\.io\// || number[2] <= newest[path]) next
    split(prefix, part, ":")
    newest[path] = number[2]
    key[path] = part[3] ":" part[5]
}
END { for (path in key) print key[path], newest[path] }
AWK

# Prints "key provider:name" for each key that an object needs. Free pages still contain deleted objects, so a match
# counts only if its revision is in the database's tree.
# Arguments: DATABASE
etcd_files::required_encryption_keys() {
    local number='[\x80-\xff]*[\x01-\x7f]'
    local record="/[!-~]{1,600}+\\x10$number\\x18$number\\x20$number\\x2a${number}k8s:enc:\\w+:v\\d:[!-9;-~]{1,253}:"
    { grep -zaF k8s:enc: "$1" || [ $? = 1 ]; } |
        { grep -zaoP "$record" || [ $? = 1 ]; } |
        od -An -v -tu1 -w4096 | awk '{ for (i = 1; i <= NF; i++) printf "%s", ($i == 0 ? "\n" : $i " ") }' |
        awk "$BYTES_AWK"$'\n'"$ENCRYPTED_AWK" | sort -k2rn | etcd_files::read_database "$1" lookup | sed 's/^/key /'
}
