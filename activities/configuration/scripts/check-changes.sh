# check-changes.sh NODE run: fails unless every file and unit is still as this run left it. Read-only.
# uses: file-changes

cpr::expect_node "$1"
ADVICE='after the repair, so the fault may return at the next restart. If a configuration manager did that, correct it there'

for STEP_DIR in "$ROOT/var/lib/cpr-runbooks/$CPR_RUN"/*/; do
    while IFS= read -r path; do
        changes::is_applied "$ROOT$path" || cpr::refuse "$path was changed again $ADVICE"
    done < <(changes::list)
    while read -r unit state _; do
        [ "$(systemctl is-enabled "$unit" || :)" = "$state" ] || cpr::refuse "$unit is no longer $state $ADVICE"
    done < <(changes::list_units)
done
cpr::report output 'the changes are still in place'
cpr::finish ok
