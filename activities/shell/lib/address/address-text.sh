# Replaces a master's old IP address in text.

# Both are in canonical form, and of the same family.
declare OLD_ADDRESS NEW_ADDRESS
# The program of address::replace, defined below.
declare REPLACE_ADDRESS_AWK

# Sets OLD_ADDRESS and NEW_ADDRESS, or exits.
# Arguments: OLD NEW
address::set() {
    [[ "$1 $2 " =~ ^(([0-9]+\.){3}[0-9]+\ ){2}$|^([0-9a-f]*:[0-9a-f:]+\ ){2}$ && $1 != "$2" ]] ||
        cpr::refuse "'$1' and '$2' are not two IP addresses of the same family"
    OLD_ADDRESS=$1
    NEW_ADDRESS=$2
}

# Prints the machine's addresses, each between spaces.
address::list() {
    ip -o address show | awk '{ sub("/.*", "", $4); printf " %s ", $4 }'
}

# Refuses unless the machine has the new address and not the old one.
address::require_moved() {
    local addresses
    addresses=$(address::list)
    [[ $addresses != *" $OLD_ADDRESS "* ]] || cpr::refuse "$NODE has its old address, $OLD_ADDRESS"
    [[ $addresses == *" $NEW_ADDRESS "* ]] || cpr::refuse "$NODE does not have the address $NEW_ADDRESS"
}

# Images and token issuers keep their names: another image would have to be pulled, and another issuer would invalidate
# every token. kubeadm's configuration has a flag's name on the line before its value.
read -r -d '' REPLACE_ADDRESS_AWK <<'AWK' || :
BEGIN {
    word = old ~ /:/ ? "[0-9A-Za-z.:-]" : "[0-9A-Za-z.-]"
    identifier = "(image|imageRepository|issuer|issuer-url|audiences)\"?(\n *value)?[:=] *\"?[^ \"\n]*$"
}
{
    done = ""
    rest = $0
    while (at = index(rest, old)) {
        done = done substr(rest, 1, at - 1)
        rest = substr(rest, at + length(old))
        keep = done ~ (word "$") || rest ~ ("^" word) || (previous "\n" done) ~ identifier
        done = done (keep ? old : new)
    }
    print done rest
    previous = $0
}
AWK

# Copies standard input, with the old address replaced wherever it is a whole word.
address::replace() {
    # awk ends every line with a newline, which the input may lack.
    { cat && echo; } | awk -v old="$OLD_ADDRESS" -v new="$NEW_ADDRESS" "$REPLACE_ADDRESS_AWK" | head -c -1
}
