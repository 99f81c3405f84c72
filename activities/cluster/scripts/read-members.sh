# read-members.sh NODE: returns the member list and the status from the local member. Read-only, takes no lock.
# uses: etcd-membership

NODE=$1
cpr::expect_node "$NODE"
etcd::refuse_external
member::probe 8 status members
member::report_responses
cpr::finish ok
