# start-etcd.sh NODE restored|DIRECTORY: starts etcd on this master with the data that this run has prepared, or with an old directory as
# it is. One that was set aside stays where it is: a copy of it is started.
node=$1 with=$2
expect_node "$node"
lock
refuse_late
changed=no
if ! has_started; then
    if [ "$with" = restored ]; then
        [ -e "$prepared/member" ] || precondition "there is no restored data in ${prepared#"$root"}"
        [ ! -e "$member" ] || precondition "there is old data in ${member#"$root"} again"
    elif [ "$root$with" != "$member" ]; then
        must_move_whole
        rm -rf "$prepared"
        mkdir -p "$prepared"
        cp -aLT --reflink=auto "$root$with" "$prepared/member"
        if command -v restorecon >/dev/null; then restorecon -R "$prepared" || :; fi
        sync -f "$data"
    else rm -rf "$prepared"; fi
    remember started "$with"
fi
if [ -e "$prepared/member" ]; then
    [ ! -e "$manifest" ] && [ ! -e "$member" ] || stop_etcd
    set_data_aside
    mv -T "$prepared/member" "$member"
    sync -f "$data"
    note "put the data to start with into ${member#"$root"}"
    changed=yes
fi
if [ ! -e "$manifest" ]; then
    [ -e "$kept" ] || kept=$(installed_manifest)
    [ -n "$kept" ] || fail 'there is no manifest of etcd to start it with'
    put_manifest_back
    changed=yes
fi
say changed $changed
end ok
