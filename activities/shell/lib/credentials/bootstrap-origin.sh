# Determines the origin of the bootstrap kubeconfig before it is replaced or restored. When the API's CA rotates, the
# machine-config operator updates the file but keeps its credential, so files are also matched by credential.
# uses: credentials

# This run's backup of the bootstrap kubeconfig.
BOOTSTRAP_BACKUP=$RUN_DIR/bootstrap-kubeconfig
# The output of bootstrap::hash_credential.
declare CREDENTIAL_HASH

# Sets CREDENTIAL_HASH to a hash of all fields but the CA bundle; empty if unreadable.
# Arguments: FILE
bootstrap::hash_credential() {
    CREDENTIAL_HASH=''
    if [ ! -e "$1" ] || ! kubeconfig::read "$1"; then
        return 0
    fi
    CONTEXT[FIELD_CA_DATA]=''
    CONTEXT[FIELD_CA_FILE]=''
    CREDENTIAL_HASH=$(printf '%s\n' "${CONTEXT[@]}" | sha256sum)
    CREDENTIAL_HASH=${CREDENTIAL_HASH%% *}
}

# Records a file before this run installs it, so it can be identified after a crash.
# Arguments: FILE
bootstrap::record_installed() {
    bootstrap::hash_credential "$1"
    printf '%s\n' "$(file::sha256 "$1")" ${CREDENTIAL_HASH:+"$CREDENTIAL_HASH"} >>"$RUN_DIR/installed"
    sync "$RUN_DIR/installed"
}

# Succeeds if this run wrote the file, and it has not changed.
# Arguments: FILE
bootstrap::is_exactly_as_installed() {
    grep -qxF "$(file::sha256 "$1")" "$RUN_DIR/installed" 2>/dev/null
}

# Succeeds if this run wrote the file, even if its CA bundle was updated since.
# Arguments: FILE
bootstrap::is_from_this_run() {
    if bootstrap::is_exactly_as_installed "$1"; then
        return 0
    fi
    bootstrap::hash_credential "$1"
    [ -n "$CREDENTIAL_HASH" ] && grep -qxF "$CREDENTIAL_HASH" "$RUN_DIR/installed" 2>/dev/null
}

# Does the bootstrap kubeconfig match the backup, ignoring CA updates?
bootstrap::matches_backup() {
    local before
    [ -e "$BOOTSTRAP_BACKUP" ] || return 1
    if cmp -s "$BOOTSTRAP_BACKUP" "$BOOTSTRAP_KUBECONFIG"; then
        return 0
    fi
    bootstrap::hash_credential "$BOOTSTRAP_BACKUP"
    before=$CREDENTIAL_HASH
    bootstrap::hash_credential "$BOOTSTRAP_KUBECONFIG"
    [ -n "$CREDENTIAL_HASH" ] && [ "$CREDENTIAL_HASH" = "$before" ]
}

# Succeeds if the bootstrap kubeconfig is the approved one or this run's own, ignoring CA updates.
# Arguments: APPROVED_HASH|missing
bootstrap::may_replace() {
    if [ "$(file::sha256 "$BOOTSTRAP_KUBECONFIG")" = "$1" ] || bootstrap::is_from_this_run "$BOOTSTRAP_KUBECONFIG"; then
        return 0
    fi
    [ "$(file::sha256 "$BOOTSTRAP_BACKUP")" = "$1" ] && bootstrap::matches_backup
}
