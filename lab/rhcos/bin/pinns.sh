#!/bin/bash
# Stands in for CRI-O's pinns, a C program that no package registry has. It pins a pod's namespaces by mounting each on
# DIRECTORY/<type>ns/NAME. User namespaces and sysctls are not supported.
set -euo pipefail
types=()
while [ $# != 0 ]; do
    case $1 in
    -d) directory=$2 && shift ;;
    -f) name=$2 && shift ;;
    --ipc* | --uts* | --net*) types+=("${1#--}") ;;
    *) echo "pinns: $1 is not supported in the lab" >&2 && exit 1 ;;
    esac
    shift
done
for type in "${types[@]}"; do
    file=$directory/${type%=host}ns/$name
    mkdir -p "${file%/*}"
    : >"$file"
    if [[ $type == *=host ]]; then
        mount --bind "/proc/$$/ns/${type%=host}" "$file"
    else
        unshare "--$type=$file" true
    fi
done
