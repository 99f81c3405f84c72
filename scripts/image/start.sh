#!/bin/sh
# The image's entry point: runs cpr as the container's user. OpenShift assigns user IDs per namespace, and ssh fails for
# a user without a name, so one is written to /tmp/passwd, the target of the /var/lib/extrausers/passwd link.
if ! echo "cpr:x:$(id -u):$(id -g)::/tmp:/bin/sh" >/tmp/passwd; then
  echo 'The worker cannot write to /tmp. With a read-only root file system, mount a tmpfs or an emptyDir there.' >&2
  exit 1
fi
exec /opt/cpr/bin/cpr "$@"
