#!/bin/sh
# A fake ssh. Each script still costs one process, but the response, except for the time, comes from a file next to this.
while [ "$1" != -- ]; do shift; done
eval "$(sed -n '/^CPR_\(RUN\|STEP\|NONCE\)=/p')"
printf '@@cpr-begin %s %s %s\n@@cpr-result %s %s %s ok ' \
    "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE"
{
    cat "${0%/*}/$CPR_STEP.$2"
    printf 'nodeTime=%s\0' "$(date -u +%FT%TZ)"
} | base64 -w0
echo
