# update-peer-url.sh NODE run|rollback OLD NEW ETCD_HOST: replaces the address in the peer URLs of this master's member,
# through the member on ETCD_HOST. etcd ignores the URLs in the manifest once a member exists.
# uses: file-changes address-text address-member

changes::begin "$1" "$2" update-peer-url
address::set "$3" "$4"
ETCD_HOST=$5
# The member's ID, and its peer URLs before and after the change.
ORIGINAL=$STEP_DIR/peer-urls

# Waits for the member list, because a single master's etcd has only just been started.
await_member() {
    local tries deadline=$((SECONDS + 120 * TIMEOUT_FACTOR))
    for ((tries = 0; tries < 240 && SECONDS < deadline; tries++)); do
        if moved_member::find "$ETCD_HOST"; then
            return 0
        fi
        sleep 0.5
    done
    cpr::fail "could not query etcd on $ETCD_HOST: $(cpr::last_error)"
}

# Changes the member's peer URLs, unless someone else has.
# Arguments: ID FROM TO
update_member() {
    if [ "$MOVED_MEMBER_ID $MOVED_PEER_URLS" = "$1 $3" ]; then
        return 0
    fi
    [ "$MOVED_MEMBER_ID $MOVED_PEER_URLS" = "$1 $2" ] ||
        cpr::refuse "the etcd member of $NODE was changed or replaced during this run"
    # The response can be lost, so the member list is authoritative.
    etcd::request "$ETCD_HOST" 10 v3/cluster/member/update "{\"ID\":\"$1\",\"peerURLs\":$3}" >/dev/null || :
    await_member
    [ "$MOVED_PEER_URLS" = "$3" ] || cpr::fail "etcd did not update the member: $(cpr::last_error)"
}

# A manual address change can leave the peer URL behind, so etcd may list an even older address than the manifest did.
# Sets OLD_ADDRESS to it, if the member has one URL, the machine lacks its address, and the manifest has the new one.
adopt_stale_address() {
    local listed addresses url='^\["https?://(([0-9.]+)|\[([0-9a-f:]+)\]):[0-9]+"\]$'
    [[ $MOVED_PEER_URLS =~ $url ]] || return 0
    listed=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
    addresses=$(address::list)
    [[ $addresses != *" $listed "* ]] || return 0
    if [[ ${ETCD_FLAGS["initial-advertise-peer-urls"]:-} == *[/[]"$NEW_ADDRESS"[]:]* ]]; then
        address::set "$listed" "$NEW_ADDRESS"
    fi
}

if [ "$2" = run ]; then
    address::require_moved
elif [ ! -e "$ORIGINAL" ]; then
    changes::finish 'the peer URL had not been changed'
fi
await_member
if [ ! -e "$ORIGINAL" ]; then
    adopt_stale_address
    after=$(address::replace <<<"$MOVED_PEER_URLS")
    cpr::write_file "$ORIGINAL" "$MOVED_MEMBER_ID $MOVED_PEER_URLS $after"$'\n'
fi
read -r id before after <"$ORIGINAL"
if [ "$2" = run ]; then
    update_member "$id" "$before" "$after"
else
    update_member "$id" "$after" "$before"
fi
changes::finish "etcd lists the member at $(jq -r 'join(", ")' <<<"$MOVED_PEER_URLS")"
