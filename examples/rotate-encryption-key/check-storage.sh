#!/usr/bin/env bash
# Read-only. Fails unless every Secret in etcd is encrypted with the new key.

left=$(count_stored other)
[[ $left == 0 ]] || fail "$left Secrets are not encrypted with $CPR_PARAM_KEY_NAME"
