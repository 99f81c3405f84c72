# commit-rebuild.sh MACHINE status|commit: `commit` enables the kubelet, after which no rollback deletes anything.
# Returns whether that has happened.
# uses: blank-machine

blank::begin "$@"
if [ "$6" = commit ]; then
    cpr::refuse_if_aborted
    [[ -e $RUN_DIR/data-done && -e $RUN_DIR/files-done ]] || cpr::refuse 'this run has not restored the data and files'
    cpr::write_file "$RUN_DIR/serving" ''
    systemctl enable kubelet
fi
cpr::report committed "$(cpr::yes_no test -e "$RUN_DIR/serving")"
cpr::finish ok
