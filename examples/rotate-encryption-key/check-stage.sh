#!/usr/bin/env bash
# Read-only. Fails unless the API server runs with the file of one of these stages, and can read every Secret.
# Arguments: STAGE...

stage=$(loaded_stage)
[[ " $* " == *" $stage "* ]] || fail "its encryption configuration is in the stage $stage"
if [[ -e $CPR_RUN_DIR/original.yaml ]]; then
  require_file "$stage"
fi
local_kubectl get secrets --all-namespaces >/dev/null
