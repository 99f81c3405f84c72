# Identifies a machine without its node name, which a blank machine lacks and a clone shares.

# Prints a hash that differs between machines.
machine::id() {
    { cat "$ROOT"/etc/ssh/ssh_host_*_key.pub "$ROOT/sys/class/dmi/id/product_uuid" 2>/dev/null || :; } |
        sha256sum | cut -c-64
}

# Prints its addresses, one per line.
machine::addresses() {
    ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'
}
