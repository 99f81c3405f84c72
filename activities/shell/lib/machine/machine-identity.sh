# Identifies a machine without its node name, which a blank machine lacks and a clone shares.

# A hash that differs between machines.
declare MACHINE_ID

# Sets MACHINE_ID. Refuses if nothing identifies the machine, because all such machines would have the same hash.
machine::read_id() {
    local files=("$ROOT"/etc/ssh/ssh_host_*_key.pub "$ROOT/sys/class/dmi/id/product_uuid")
    if [ -z "$(cat "${files[@]}" 2>/dev/null || :)" ]; then
        files=("$ROOT"/etc/ssh/ssh_host_*_key)
    fi
    [ -n "$(cat "${files[@]}" 2>/dev/null || :)" ] ||
        cpr::refuse 'the machine has neither SSH host keys nor a DMI UUID to identify it: run "sudo ssh-keygen -A" there'
    MACHINE_ID=$({ cat "${files[@]}" 2>/dev/null || :; } | sha256sum | cut -c-64)
}

# Prints its addresses, one per line.
machine::addresses() {
    ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'
}
