#!/usr/bin/env bash
# The rollback of promote-key.sh. The new key stays, because Secrets may have been written with it.

require_file added promoted
enter_stage added
echo 'the API server writes with the old key again'
