#!/usr/bin/env bash
# Makes the new key the first one. The runbook has checked that every other API server can read with it.

require_file added promoted
enter_stage promoted
echo "the API server writes with $CPR_PARAM_KEY_NAME"
