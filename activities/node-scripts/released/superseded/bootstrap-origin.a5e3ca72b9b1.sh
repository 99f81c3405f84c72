# Determines the origin of the bootstrap kubeconfig before it is replaced or restored. When the API's CA rotates, the
# machine-config operator updates the file but keeps its credential, so files are also matched by credential.
credential_of() { # FILE: sets credential to a hash of all fields but the CA bundle; empty if unreadable
    credential=''
    [ -e "$1" ] && read_form "$1" || return 0
    form[ca_data]='' form[ca_file]=''
    credential=$(printf '%s\n' "${form[@]}" | sha256sum)
    credential=${credential%% *}
}
note_installed() { # FILE: records a file before this run installs it, so it can be identified after a crash
    credential_of "$1"
    printf '%s\n' "$(hash_of "$1")" ${credential:+"$credential"} >>"$run_dir/installed"
    sync "$run_dir/installed"
}
is_installed() { grep -qxF "$(hash_of "$1")" "$run_dir/installed" 2>/dev/null; } # FILE: as written by this run
is_ours() { # FILE: written by this run, possibly with an updated CA bundle
    if is_installed "$1"; then return 0; fi
    credential_of "$1"
    [ -n "$credential" ] && grep -qxF "$credential" "$run_dir/installed" 2>/dev/null
}
kept_bootstrap=$run_dir/bootstrap-kubeconfig
is_as_found() { # does the bootstrap kubeconfig match the backup, ignoring CA updates?
    local before
    [ -e "$kept_bootstrap" ] || return 1
    if cmp -s "$kept_bootstrap" "$bootstrap"; then return 0; fi
    credential_of "$kept_bootstrap"
    before=$credential
    credential_of "$bootstrap"
    [ -n "$credential" ] && [ "$credential" = "$before" ]
}
may_replace() { # EXPECTED: the approved hash, or `missing`
    if [ "$(hash_of "$bootstrap")" = "$1" ] || is_ours "$bootstrap"; then return 0; fi
    [ "$(hash_of "$kept_bootstrap")" = "$1" ] && is_as_found
}
