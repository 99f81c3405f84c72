# hash-etcd.sh NODE REVISION: hashes the local member's data at that revision. Read-only, takes no lock.
# uses: etcd-member

NODE=$1
revision=$2
[[ $revision =~ ^[1-9][0-9]{0,18}$ ]] || cpr::fail "'$revision' is not a valid etcd revision"
cpr::expect_node "$NODE"
etcd::find_container "$NODE"
# etcd reads every key and value up to that revision.
platform::exec_in_etcd 45 etcdctl --command-timeout=40s --dial-timeout=2s -w json endpoint hashkv "--rev=$revision" \
    >"$WORK_DIR/hash" || cpr::fail "$(cpr::last_error)"
cpr::report hash "$(head -c 65536 "$WORK_DIR/hash")"
cpr::finish ok
