#!/bin/sh
# Runs cpr as the worker's user, with its inventory and Temporal credential, so that the worker can read what it writes.
if [ "$(id -u)" != 0 ]; then
  echo "cpr-admin requires root. Run it with sudo." >&2
  exit 2
fi
cd /var/lib/cpr || exit 1
export CPR_CONFIG=/etc/cpr/clusters.yaml TEMPORAL_CONFIG_FILE=/etc/cpr/temporal.toml
export HOME=/var/lib/cpr XDG_CACHE_HOME=/var/cache/cpr SHELL=/bin/sh
unset XDG_CONFIG_HOME XDG_RUNTIME_DIR XDG_STATE_HOME
exec setpriv --reuid=cpr --regid=cpr --init-groups -- cpr "$@"
