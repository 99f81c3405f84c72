#!/usr/bin/env bash
# Restores the manifests that stop.sh removed. Arguments: COMPONENT...
set -euo pipefail

for component in "$@"; do
  manifest=/etc/kubernetes/manifests/$component.yaml
  # Never overwrite: someone may have installed a newer manifest.
  if [[ ! -e $manifest ]]; then
    # The kubelet ignores hidden files, so it cannot read a partial copy.
    partial=/etc/kubernetes/manifests/.$component.partial
    cp -p "$CPR_RUN_DIR/$component.yaml" "$partial"
    mv "$partial" "$manifest"
  fi
done

for component in "$@"; do
  until containers=$(crictl ps --quiet --name "^$component\$") && [[ -n $containers ]]; do
    sleep 1
  done
done
echo "started $*"
