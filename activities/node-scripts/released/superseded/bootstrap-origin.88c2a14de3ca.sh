# Before the scripts that replace the bootstrap file, or put it back: whose is the one that is there? When the API gets a new authority, the
# machine-config operator writes it into that file and leaves the credential as it is. So a file is known by its credential, too.
credential_of() { # FILE: sets credential to a hash of all that it says but the authorities; empty where it cannot be read
    credential=''
    [ -e "$1" ] && read_form "$1" || return 0
    form[ca_data]='' form[ca_file]=''
    credential=$(printf '%s\n' "${form[@]}" | sha256sum)
    credential=${credential%% *}
}
note_installed() { # FILE: what this run is about to put there, so that whoever finds it after a crash knows whose it is
    credential_of "$1"
    printf '%s\n' "$(hash_of "$1")" ${credential:+"$credential"} >>"$run_dir/installed"
    sync "$run_dir/installed"
}
is_installed() { grep -qxF "$(hash_of "$1")" "$run_dir/installed" 2>/dev/null; } # FILE: as this run has written it
is_ours() { # FILE: the same, or with newer authorities
    if is_installed "$1"; then return 0; fi
    credential_of "$1"
    [ -n "$credential" ] && grep -qxF "$credential" "$run_dir/installed" 2>/dev/null
}
kept_bootstrap=$run_dir/bootstrap-kubeconfig
is_as_found() { # is the bootstrap file the one of the backup, or that with newer authorities?
    local before
    [ -e "$kept_bootstrap" ] || return 1
    if cmp -s "$kept_bootstrap" "$bootstrap"; then return 0; fi
    credential_of "$kept_bootstrap"
    before=$credential
    credential_of "$bootstrap"
    [ -n "$credential" ] && [ "$credential" = "$before" ]
}
may_replace() { # EXPECTED: the hash that was approved, or `missing`
    if [ "$(hash_of "$bootstrap")" = "$1" ] || is_ours "$bootstrap"; then return 0; fi
    [ "$(hash_of "$kept_bootstrap")" = "$1" ] && is_as_found
}
