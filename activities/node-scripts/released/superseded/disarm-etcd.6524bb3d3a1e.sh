# disarm-etcd.sh NODE CLUSTER OWN: disarms every alarm NOSPACE through the member OWN of this master, and no other alarm. The caller has just
# seen that no member's file is over its quota.
node=$1 cluster=$2 own=$3
expect_node "$node"
lock
refuse_late
find_member "$node"
list_members
expect_member "$cluster" "$own"
measure
expect_sound
[ "$quota" -lt 1 ] || [ "$file" -lt "$quota" ] || precondition "its database has $file bytes, and its quota is $quota: the alarm would be back at once"
# Ids are in quotes there, and stay what they are.
raised() {
    ask_here "$work/alarms" v3/maintenance/alarm '{"action":"GET"}' || end_with unknown "its member does not list the alarms: $(why_unanswered)"
    jq -r '.alarms[]? | select(.alarm == "NOSPACE") | .memberID // "0"' "$work/alarms"
}
raised >"$work/raised"
changed=no
while read -r member; do
    [[ $member =~ ^[0-9]+$ ]] || fail "'$member' is no id of a member"
    note "disarms the alarm NOSPACE of member $member"
    changed=yes
    # Its answer may be lost; the list is what counts.
    ask_here "$work/disarmed" v3/maintenance/alarm "{\"action\":\"DEACTIVATE\",\"memberID\":\"$member\",\"alarm\":\"NOSPACE\"}" || :
done <"$work/raised"
[ $changed = no ] || raised >"$work/raised"
[ ! -s "$work/raised" ] || precondition 'the alarm NOSPACE is still raised, or was raised again at once'
say changed $changed
end ok
