# check-backup-source.sh NODE: reports whether this master can provide a backup. Its only change is to remove the files
# of a backup that was killed.
# uses: etcd-membership etcd-backup

NODE=$1
cpr::expect_node "$NODE"
# This comes first, because it may work while etcd is down.
platform::find_backup_scratch
if backup::lock 2; then
    rm -rf "$SCRATCH_DIR"
fi
exec 8>&-
if [ -z "$ETCD_CONTAINER" ] && ! etcd_unit::is_used; then
    etcd::find_container "$NODE"
fi

backup::require_manifests
member::probe 8 status members
member::report_responses
spare=$(backup::spare_bytes)
cpr::report spare "$spare"
cpr::report apiServer "$(cpr::yes_no [ -e "$API_MANIFEST" ])"
cpr::finish ok
