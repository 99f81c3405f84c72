#!/usr/bin/env bash
# Read-only. Fails unless this master has the new key.

[[ $(base64 -d <"$CPR_RUN_DIR/new-key" | wc -c) == 32 ]] || fail 'the new key does not have 32 bytes'
