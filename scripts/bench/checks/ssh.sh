#!/bin/sh
# A fake ssh. Each script still costs one process, but the response, except for the time, comes from a file next to this.
while [ "$1" != -- ]; do shift; done
eval "$(sed -n '/^CPR_\(RUN\|STEP\|NONCE\)=/p')"
printf '@@cpr-begin %s %s %s\n@@cpr-result %s %s %s ok ' \
    "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE"
{
    cat "${0%/*}/$CPR_STEP.$2"
    now=$(date -u '+%FT%TZ %s.%6N')
    printf 'nodeTime=%s\0startedAt=%s\0endedAt=%s\0' "${now% *}" "${now#* }" "${now#* }"
} | base64 -w0
echo
