#!/usr/bin/env bash
# The rollback of generate-key.sh.

rm -f "$CPR_RUN_DIR/new-key"
echo "discarded the key $CPR_PARAM_KEY_NAME"
