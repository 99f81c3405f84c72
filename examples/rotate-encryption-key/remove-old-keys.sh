#!/usr/bin/env bash
# Removes the old keys. The runbook has checked that no other API server writes with them, so once etcd has no Secret
# that needs them, none can appear.

require_file promoted final
left=$(count_stored other)
[[ $left == 0 ]] || fail "$left Secrets are not encrypted with $CPR_PARAM_KEY_NAME, so the old keys are still needed"
enter_stage final
echo "removed the old keys; every Secret in etcd is encrypted with $CPR_PARAM_KEY_NAME"
