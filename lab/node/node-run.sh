#!/bin/bash
# node-run.sh NODE_DIR - a node's supervisor on the host: keeps the node running across "reboot". Exits when the node
# powers off or is killed. It outlives the command that started it.
set -uo pipefail
N=$1
. "$N/node.env" || exit 1                          # NODE NETNS BASE IMAGES CGROUP; missing if "lab down" ran first
echo $$ > "$N/run.pid" || exit 1

# On cgroup v2, a cgroup that contains a process cannot pass controllers to its children, and the node's systemd cannot
# move processes from outside its PID namespace. The supervisor therefore stays in a sibling of the machine's cgroup.
machine=()
while read -r _ mount _; do
    echo $$ > "$mount/$CGROUP/supervisor/cgroup.procs" || exit 1
    machine+=("$mount/$CGROUP/machine")
done < "$N/cgroups"

# A real reset clears cgroups. Stale cgroups delay the kubelet's cAdvisor by up to a minute, and on v2, no process can
# enter a cgroup that still passes controllers on. Processes take a moment to leave after a power cut.
reset_cgroups() {
    for _ in {1..100}; do
        find "${machine[@]}" -depth -type d -exec rmdir {} + 2>/dev/null
        mkdir "${machine[@]}" 2>/dev/null && return
        sleep 0.1
    done
    echo "Cannot remove the cgroups of the previous boot: ${machine[*]}"
    return 1
}

# A cgroup namespace is rooted at the cgroup of the process that creates it, so PID 1 enters its cgroups first.
boot='for group in "${@:3}"; do echo 0 > "$group/cgroup.procs"; done; exec unshare --cgroup "$1" "$2"'
while reset_cgroups; do
    nsenter --net="/run/netns/$NETNS" \
        unshare --mount --pid --uts --ipc --fork --kill-child --propagation private \
        bash -ec "$boot" boot "$(dirname "$0")/node-boot.sh" "$N" "${machine[@]}"
    status=$?
    echo "$(date +%T) $NODE ended, status $status"
    [ $status = 129 ] || break                     # 129, SIGHUP: reboot. 130, SIGINT: power-off
done
rm -f "$N/run.pid"
