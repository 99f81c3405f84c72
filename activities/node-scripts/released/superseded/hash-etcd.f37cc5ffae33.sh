# hash-etcd.sh NODE REVISION: hashes the local member's data at that revision. Read-only, takes no lock.
# uses: container etcd-member
node=$1 revision=$2
[[ $revision =~ ^[1-9][0-9]{0,18}$ ]] || fail "'$revision' is not a valid etcd revision"
expect_node "$node"
find_member "$node"
# etcd reads every key and value up to that revision.
in_member 45 etcdctl --command-timeout=40s --dial-timeout=2s -w json endpoint hashkv "--rev=$revision" >"$work/hash" || fail "$(last_error)"
say hash "$(head -c 65536 "$work/hash")"
end ok
