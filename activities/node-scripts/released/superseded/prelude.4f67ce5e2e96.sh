# Stands in front of every node script; both are sent to `bash -s` inside one { … }, which bash reads to its end before it
# runs any of it: a connection cut half-way through the text runs nothing at all.
#
# Before it come CPR_RUN, CPR_STEP, CPR_NONCE (what the marker lines say), CPR_INPUT (a secret, in base64; never exported,
# so no child's environment shows it) and the arguments. CPR_ROOT and CPR_BIN exist for tests; sudo lets neither through.
set -eEu -o pipefail
umask 077
export LC_ALL=C TZ=UTC PATH="${CPR_BIN:+$CPR_BIN:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
root=${CPR_ROOT:-}
pki=$root/var/lib/kubelet/pki
current=$pki/kubelet-client-current.pem
kubeconfig=$root/var/lib/kubelet/kubeconfig
bootstrap=$root/etc/kubernetes/kubeconfig
recovery=$root/var/lib/kubelet-recovery
admin_kubeconfigs=$root/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs
run_dir=$recovery/$CPR_RUN
run_state=$root/run/control-plane-recovery

# Only marker lines may reach standard output; nothing reads the rest of our own text as its input.
exec 3>&1 1>&2 </dev/null
printf '@@cpr-begin %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" >&3

# What is said is collected as key=value, each ended by a NUL, which no value can hold, and sent as one base64 word.
say() { printf '%s=%s\0' "$1" "$2" >>"$work/values"; }
end() { # VERDICT
    trap - ERR
    printf '@@cpr-result %s %s %s %s %s\n' "$CPR_RUN" "$CPR_STEP" "$CPR_NONCE" "$1" "$(exec base64 -w0 <"$work/values")" >&3
    exit 0
}
# With unbegun the run is told that no attempt of this act has changed anything, so that it may still be aborted.
unbegun=''
# A script that has stopped something puts it back here before it says that it failed, and says in afterword what became of that.
afterword=''
before_failing() { :; }
end_with() { before_failing; printf 'error=%s\0' "$2$afterword" >"$work/values"; [ -z "$unbegun" ] || say unbegun yes; end "$1"; }
fail() { end_with failed "$1"; }
precondition() { end_with precondition "$1"; }
died() { # a command failed that nobody expected to: a full disk, a read-only file system
    [ "$BASH_SUBSHELL" = 0 ] || exit 1
    end_with failed "line $1: '$2' failed: $(tail -n1 "${work:-}/stderr" 2>/dev/null || :)"
}
trap 'died $LINENO "$BASH_COMMAND"' ERR

[ -d "$run_state" ] || mkdir -p -m 700 "$run_state"
# One that was killed could not tidy up, and may have held a kubeconfig.
for old in "$run_state"/work.*; do
    pid=${old##*/work.}
    [ ! -d "$old" ] || [ -d "/proc/${pid%%.*}" ] || rm -rf "$old"
done
# With a trap set, bash starts a shell for each $(…) and a process for the command in it: exec makes one of the two.
work=$(exec mktemp -d "$run_state/work.$$.XXXXXX")
: >"$work/values"
unfinished=''
exec 4>&2 2>"$work/stderr"
trap '[ ! -s "$work/stderr" ] || tail -c 2000 "$work/stderr" >&4; rm -rf "$work" ${unfinished:+"$unfinished"}' EXIT

# One changing script at a time on a node: an attempt whose worker died may still be running when the next one begins.
lock() {
    exec 9>"$run_state/lock"
    flock -w 20 9 || end_with busy "another script of ours has held the lock of this node for 20 s"
}

# A script that was cut off from its worker may still wait for the lock when the run has moved on: it comes too late.
refuse_late() { # called under the lock
    [ ! -e "$run_dir/aborted" ] || precondition 'this run was aborted on this node: what it had changed is put back, and nothing is changed again'
}

require_backup() { # called under the lock
    [ -e "$run_dir/manifest.sha256" ] || precondition "there is no backup of this run in ${run_dir#"$root"}"
}

# The inventory's address may belong to another machine by now; nothing is read or changed under a wrong name.
own_name() { # sets name, and unit to what systemd says of the kubelet's
    local line word pid=0
    name='' unit=''
    while IFS= read -r line; do
        case $line in
        MainPID=*) pid=${line#*=} ;;
        # It may hold the password of a proxy, and goes no further.
        Environment=*) for word in ${line#*=}; do case $word in KUBELET_NODE_NAME=*) name=${word#*=} ;; esac; done ;;
        *) unit+=$line$'\n' ;;
        esac
    done < <(exec systemctl show kubelet -p MainPID,Environment,LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStartTimestamp,InvocationID 2>/dev/null)
    # On some clouds the unit reads the name from a file, and that counts more.
    if [ -r "$root/etc/kubernetes/node.env" ]; then
        while IFS= read -r line || [ -n "$line" ]; do
            case $line in KUBELET_NODE_NAME=*) name=${line#*=} name=${name//[\"\']/} ;; esac
        done <"$root/etc/kubernetes/node.env"
    fi
    if [ "$pid" != 0 ] && [ -r "$root/proc/$pid/cmdline" ]; then
        while IFS= read -rd '' word; do
            case $word in --hostname-override=*) name=${word#*=} ;; esac
        done <"$root/proc/$pid/cmdline"
    fi
    [ -n "$name" ] || read -r name <"$root/proc/sys/kernel/hostname"
    name=${name,,}
}
expect_node() {
    local name
    own_name
    [ "$name" = "$1" ] || precondition "the machine at this address calls itself '$name', not '$1'"
}

hash_of() { # FILE
    local sum=missing
    if [ -e "$1" ]; then read -r sum _ < <(exec sha256sum <"$1"); fi
    echo "$sum"
}
# The bytes are on the disk under the new name or the old file is untouched; nothing in between.
write_file() { # FILE CONTENT
    unfinished="$1.cpr-$CPR_RUN"
    rm -f "$unfinished"
    printf '%s' "$2" >"$unfinished"
    sync "$unfinished"
    put_in_place "$unfinished" "$1"
}
put_in_place() { # FROM TO
    if command -v restorecon >/dev/null && [ -e "$2" ]; then chcon --reference="$2" "$1" 2>/dev/null || :; fi
    mv -fT "$1" "$2"
    if command -v restorecon >/dev/null; then restorecon "$2" || :; fi
    sync "$(dirname "$2")"
    unfinished=''
}
note() { logger -t control-plane-recovery -- "run $CPR_RUN: $1" 2>/dev/null || :; }

# The containers of this master's etcd pod, newest first: name, state and id, one to a line.
etcd_containers() { # NODE
    timeout 8 crictl ps -a -o json | jq -r --arg pod "etcd-$1" '[.containers[]
        | select(.labels["io.kubernetes.pod.namespace"] == "openshift-etcd" and .labels["io.kubernetes.pod.name"] == $pod)]
        | sort_by(.createdAt | tonumber) | reverse | .[] | [.metadata.name, .state, .id] | @tsv'
}
# The one to ask in: `etcdctl` runs also while `etcd` does not stay up, and has the same environment and mounts.
etcd_shell() { # the lines of etcd_containers on standard input; prints an id, or nothing
    awk -F'\t' '$2 == "CONTAINER_RUNNING" && ($1 == "etcdctl" || $1 == "etcd") && !($1 in id) { id[$1] = $3 }
        END { if ("etcdctl" in id) print id["etcdctl"]; else if ("etcd" in id) print id["etcd"] }'
}
