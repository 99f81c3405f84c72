# disable-swap.sh NODE run|rollback FSTAB SHA256 DEVICE...: turns these swap devices off, also for the next boot.
# The devices are written as in /proc/swaps, which has octal escapes.
# uses: file-changes restart

changes::begin "$1" "$2" disable-swap
FSTAB=$ROOT$3
DEVICES=("${@:5}")

# Succeeds if the device is in use.
# Arguments: DEVICE
is_on() {
    [[ $(<"$ROOT/proc/swaps") == *$'\n'"$1"[[:blank:]]* ]]
}

if [ "$2" = rollback ]; then
    changes::restore
    systemctl daemon-reload
    for device in "${DEVICES[@]}"; do
        is_on "$device" || swapon "${device//\\040/ }"
    done
    changes::finish "turned swap on again, and restored $3"
fi

restart::require_safe_etcd
changes::check "$FSTAB" "$4"
# The kernel kills processes if the swapped pages do not fit.
awk '{ kb[$1] = $2 } END { exit !(kb["SwapTotal:"] - kb["SwapFree:"] < kb["MemAvailable:"] * 0.8) }' \
    "$ROOT/proc/meminfo" || cpr::refuse 'the swapped pages do not fit into the available memory: stop a large process'

if [ -e "$FSTAB" ]; then
    awk '$1 !~ /^#/ && $3 == "swap" { printf "# Disabled for the kubelet: " } 1' "$FSTAB" >"$WORK_DIR/fstab"
    changes::replace "$FSTAB" "$4" "$WORK_DIR/fstab"
fi
# systemd also activates swap partitions and zram devices that are not in fstab.
changes::set_unit swap.target mask
for unit in dphys-swapfile zramswap zram-config; do
    if systemctl is-enabled --quiet "$unit" 2>/dev/null; then
        changes::set_unit "$unit" mask
    fi
done
for device in "${DEVICES[@]}"; do
    if is_on "$device"; then
        swapoff "${device//\\040/ }"
    fi
done
changes::once restart restart::unit kubelet
changes::finish "turned swap off (${DEVICES[*]}), and restarted the kubelet"
