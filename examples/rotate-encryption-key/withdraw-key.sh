#!/usr/bin/env bash
# The rollback of add-key.sh. The runbook has checked that no other API server writes with the new key.

if [[ -e $CPR_RUN_DIR/original.yaml ]]; then
  require_file original added
  # If demote-key.sh was interrupted, the running process may still write with the new key.
  if [[ $(loaded_stage) == changing ]]; then
    stop_api_server
  fi
  # Secrets that were written while the new key was first need it, until they are rewritten with the old one.
  rewrite_until_none new
  enter_stage original
fi
echo "no Secret uses $CPR_PARAM_KEY_NAME, and the original configuration is in use"
