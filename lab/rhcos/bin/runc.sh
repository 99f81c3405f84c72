#!/bin/bash
# Runs runc without what the lab's host may lack: the hugetlb controller, and CAP_SYS_RESOURCE, which a lower OOM score
# needs too. containerd has settings for this, but CRI-O does not.
set -euo pipefail
relax='def relax: del(.oomScoreAdj) | (.capabilities // empty)[] -= ["CAP_SYS_RESOURCE"];'
previous=''
for word; do
    case $previous in
    --bundle) file=$word/config.json filter='.process |= relax | del(.linux.resources.hugepageLimits)' ;;
    --process) file=$word filter=relax ;;
    esac
    previous=$word
done
if [ -n "${file:-}" ]; then
    relaxed=$(jq -c "$relax $filter" "$file")
    printf '%s\n' "$relaxed" >"$file"
fi
exec /usr/sbin/runc "$@"
