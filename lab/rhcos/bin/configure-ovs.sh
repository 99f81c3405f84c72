#!/bin/bash
# Stands in for the script that moves the node's interface into the bridge br-ex. It only checks that the interface
# exists.
set -euo pipefail
interface=$(cat /etc/ovnk/iface_default_hint 2>/dev/null || echo eth0)
if [ ! -e "/sys/class/net/$interface" ]; then
    echo "ERROR: Unable to find default gateway interface $interface" >&2
    exit 1
fi
