#!/usr/bin/env bash
# The rollback of remove-old-keys.sh. The API server keeps writing with the new key.

require_file promoted final
enter_stage promoted
echo 'the API server can read with the old keys again'
