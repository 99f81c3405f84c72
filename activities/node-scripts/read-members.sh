# read-members.sh NODE: returns the member list and the status from the local member. Read-only, takes no lock.
# uses: container etcd-gateway etcd-member ask-together etcd-probe etcd-membership
node=$1
expect_node "$node"
refuse_external_etcd
probe_member 8 status members
say_member_responses
end ok
