#!/usr/bin/env bash
# Generates the new key. A second attempt keeps it, because other masters may have a copy.

if [[ ! -e $CPR_RUN_DIR/new-key ]]; then
  key=$(head -c 32 /dev/urandom | base64)
  write_file "$CPR_RUN_DIR/new-key" <<<"$key"
fi
echo "generated the key $CPR_PARAM_KEY_NAME"
