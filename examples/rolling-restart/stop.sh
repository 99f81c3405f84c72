#!/usr/bin/env bash
# Stops static pods by moving their manifests to the run's directory. Arguments: COMPONENT...
set -euo pipefail

for component in "$@"; do
  manifest=/etc/kubernetes/manifests/$component.yaml
  # An interrupted attempt may have moved it already.
  if [[ -e $manifest || ! -e $CPR_RUN_DIR/$component.yaml ]]; then
    mv "$manifest" "$CPR_RUN_DIR/"
  fi
done

for component in "$@"; do
  until containers=$(crictl ps --quiet --name "^$component\$") && [[ -z $containers ]]; do
    sleep 1
  done
done
echo "stopped $*"
