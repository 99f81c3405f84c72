# release-etcd.sh NODE: gives a fenced master its manifest back. Its etcd has no data, and waits until the operator adds it as a learner.
node=$1
expect_node "$node"
lock
refuse_late
changed=no
if [ ! -e "$manifest" ] && [ ! -e "$aside/released" ]; then
    [ ! -e "$member" ] || precondition "somebody has put data into ${member#"$root"} since it was fenced: move it away"
fi
if [ -d "$aside" ]; then : >"$aside/released"; sync "$aside"; fi
if [ ! -e "$manifest" ] && [ -e "$kept" ]; then put_manifest_back; changed=yes; fi
say changed $changed
end ok
