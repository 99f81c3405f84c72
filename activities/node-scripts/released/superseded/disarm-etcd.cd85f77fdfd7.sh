# disarm-etcd.sh NODE CLUSTER OWN: disarms all NOSPACE alarms, and no others, through the local member OWN. The caller
# has just checked that no member's database is over its quota.
# uses: container etcd-gateway etcd-member etcd-space
node=$1 cluster=$2 own=$3
expect_node "$node"
lock
refuse_late
find_member "$node"
list_members
expect_member "$cluster" "$own"
measure
expect_sound
[ "$quota" -lt 1 ] || [ "$file" -lt "$quota" ] || precondition "the database is $file bytes and the quota is $quota: the alarm would be raised again immediately"
# The gateway returns IDs as strings, so jq does not round them.
raised() {
    ask_etcd localhost 8 v3/maintenance/alarm '{"action":"GET"}' >"$work/alarms" || end_with unknown "the local member could not list alarms: $(last_error)"
    jq -r '.alarms[]? | select(.alarm == "NOSPACE") | .memberID // "0"' "$work/alarms"
}
raised >"$work/raised"
changed=no
while read -r member; do
    [[ $member =~ ^[0-9]+$ ]] || fail "'$member' is not a valid member ID"
    note "disarming the NOSPACE alarm of member $member"
    changed=yes
    # The response can be lost. The alarm list is authoritative.
    ask_etcd localhost 8 v3/maintenance/alarm "{\"action\":\"DEACTIVATE\",\"memberID\":\"$member\",\"alarm\":\"NOSPACE\"}" >"$work/disarmed" || :
done <"$work/raised"
[ $changed = no ] || raised >"$work/raised"
[ ! -s "$work/raised" ] || precondition 'the NOSPACE alarm is still active, or was raised again immediately'
say changed $changed
end ok
