# disarm-etcd.sh NODE CLUSTER OWN: disarms all NOSPACE alarms, and no others, through the local member OWN. The caller
# has just checked that no member's database is over its quota.
# uses: etcd-membership etcd-space

NODE=$1
cluster=$2
own=$3
cpr::expect_node "$NODE"
cpr::lock
cpr::refuse_if_aborted
etcd::find_container "$NODE"
member::expect_identity "$cluster" "$own"
space::measure
space::require_no_defrag
if [ "$DB_QUOTA_BYTES" != 0 ] && ! [ "$DB_BYTES" -lt "$DB_QUOTA_BYTES" ]; then
    cpr::refuse \
        "the database is $DB_BYTES bytes and the quota is $DB_QUOTA_BYTES: the alarm would be raised again immediately"
fi

# Prints the ID of each member with the NOSPACE alarm.
# The gateway returns IDs as strings, so jq does not round them.
list_alarmed_members() {
    member::probe 8 alarms
    member::require_response alarms 'the alarms'
    jq -r '.alarms[]? | select(.alarm == "NOSPACE" or .alarm == 1) | .memberID // "0"' "$WORK_DIR/alarms"
}

list_alarmed_members >"$WORK_DIR/raised"
changed=no
while read -r member; do
    [[ $member =~ ^[0-9]+$ ]] || cpr::fail "'$member' is not a valid member ID"
    cpr::log "disarming the NOSPACE alarm of member $member"
    changed=yes
    # The response can be lost. The alarm list is authoritative.
    etcd::request localhost 8 v3/maintenance/alarm \
        "{\"action\":\"DEACTIVATE\",\"memberID\":\"$member\",\"alarm\":\"NOSPACE\"}" >"$WORK_DIR/disarmed" || :
done <"$WORK_DIR/raised"
if [ $changed != no ]; then
    list_alarmed_members >"$WORK_DIR/raised"
fi
if [ -s "$WORK_DIR/raised" ]; then
    cpr::refuse 'the NOSPACE alarm is still active, or was raised again immediately'
fi
cpr::report changed $changed
cpr::finish ok
