# hash-etcd.sh NODE REVISION: the hash of this master's own etcd data at that revision. Changes nothing, takes no lock.
# uses: container etcd-member
node=$1 revision=$2
[[ $revision =~ ^[1-9][0-9]{0,18}$ ]] || fail "'$revision' is no revision of etcd"
expect_node "$node"
find_member "$node"
# Every key and every value up to that revision is read for it.
in_member 45 etcdctl --command-timeout=40s --dial-timeout=2s -w json endpoint hashkv "--rev=$revision" >"$work/hash" || fail "$(last_error)"
say hash "$(head -c 65536 "$work/hash")"
end ok
