#!/usr/bin/env bash
# The library of RotateEncryptionKey. A master's encryption configuration passes through four stages:
#
#   original   as the run found it
#   added      the new key is second, so the API server can read with it
#   promoted   the new key is first, so the API server writes with it
#   final      the new key is the provider's only key
#
# The run's directory has the file of each stage, and `stage` names the one that the API server has loaded.
#
# The last line that a script prints is stored in Temporal. kubectl and jq quote their input in errors, so their errors
# are discarded wherever that input has a key or a Secret.
set -euo pipefail
shopt -s inherit_errexit

# Empty, except in tests.
ROOT=${CPR_ROOT:-}

fail() {
  echo "$*" >&2
  exit 1
}

# Prints the value of one of the API server's flags. Arguments: NAME [DEFAULT]
flag() {
  local value
  value=$(sed -nE "s/^ *- +[\"']?--$1=([^\"' ]*).*/\1/p" "$ROOT/etc/kubernetes/manifests/kube-apiserver.yaml" | tail -n 1)
  value=${value:-${2-}}
  [[ -n $value || $# == 2 ]] || fail "the API server's manifest has no --$1"
  echo "$value"
}

# Prints the path of the encryption configuration.
config_file() {
  local path
  path=$(flag encryption-provider-config)
  echo "$ROOT$path"
}

# Replaces a file with standard input. After a power failure, it has either the old or the new content. Arguments: FILE
write_file() {
  local partial=$1.partial
  rm -f "$partial"
  if [[ -e $1 ]]; then
    cp -p "$1" "$partial"
  fi
  cat >"$partial"
  sync "$partial"
  mv -f "$partial" "$1"
  sync "$(dirname "$1")"
}

# Converts between YAML and JSON, because masters have no yq. Arguments: json|yaml
convert() {
  kubectl patch --local --filename - --type merge --patch '{}' --output "$1" 2>/dev/null
}

# --- The API server on this master ---

local_kubectl() {
  local address port
  address=$(flag advertise-address)
  port=$(flag secure-port 6443)
  [[ $address != *:* ]] || address=[$address]
  kubectl --kubeconfig "$ROOT/etc/kubernetes/admin.conf" --server "https://$address:$port" "$@"
}

# Lists its running containers. Arguments: [CRICTL_OPTION...]
api_server_containers() {
  crictl --timeout 10s ps --name '^kube-apiserver$' --label io.kubernetes.pod.namespace=kube-system "$@"
}

# The kubelet then starts a new container. The manifest stays in place, so an interruption cannot leave it stopped.
stop_api_server() {
  local containers running id
  systemctl is-active --quiet kubelet || fail 'the kubelet is not running, so nothing would start the API server again'
  containers=$(api_server_containers --all --quiet)
  for id in $containers; do
    # The kubelet may remove the container first. It delays the restart for as long as it sees an exited one.
    crictl --timeout 30s stop --timeout 10 "$id" >/dev/null || :
    crictl --timeout 30s rm "$id" >/dev/null || :
    running=$(api_server_containers --quiet)
    [[ $running != *"$id"* ]] || fail "the API server's container $id could not be stopped"
  done
}

await_api_server() {
  until local_kubectl get --raw /readyz --request-timeout 5s &>/dev/null; do
    sleep 1
  done
}

# --- Stages ---

# Prints the stage that the API server has loaded, or `changing`.
loaded_stage() {
  if [[ -e $CPR_RUN_DIR/stage ]]; then
    cat "$CPR_RUN_DIR/stage"
  else
    echo original
  fi
}

# Fails unless the configuration is the file of one of these stages. Arguments: STAGE...
require_file() {
  local config stage
  config=$(config_file)
  for stage in "$@"; do
    if cmp -s "$config" "$CPR_RUN_DIR/$stage.yaml"; then
      return
    fi
  done
  fail "${config#"$ROOT"} is not the file of the stage $(IFS=/ && echo "$*"): it was edited, or a rollback was skipped"
}

# Installs the file of a stage, and restarts the API server with it. Arguments: STAGE
enter_stage() {
  local config loaded
  config=$(config_file)
  loaded=$(loaded_stage)
  if [[ $loaded != "$1" ]] || ! cmp -s "$config" "$CPR_RUN_DIR/$1.yaml"; then
    write_file "$CPR_RUN_DIR/stage" <<<changing
    write_file "$config" <"$CPR_RUN_DIR/$1.yaml"
    stop_api_server
    await_api_server
    write_file "$CPR_RUN_DIR/stage" <<<"$1"
  fi
}

# --- The Secrets in etcd ---

# Reads a range of Secrets as etcd stores them, with the API server's credentials. Arguments: LIMIT [BASE64_START_KEY]
read_stored() {
  local prefix servers ca certificate key start end
  prefix=$(flag etcd-prefix /registry)
  servers=$(flag etcd-servers)
  ca=$(flag etcd-cafile)
  certificate=$(flag etcd-certfile)
  key=$(flag etcd-keyfile)
  start=$(printf %s "${prefix%/}/secrets/" | base64 -w0)
  # `0` is the character after `/`.
  end=$(printf %s "${prefix%/}/secrets0" | base64 -w0)
  curl --silent --show-error --fail --noproxy '*' --max-time 60 \
    --cacert "$ROOT$ca" --cert "$ROOT$certificate" --key "$ROOT$key" \
    --data "{\"key\":\"${2:-$start}\",\"range_end\":\"$end\",\"limit\":$1}" "${servers%%,*}/v3/kv/range"
}

# Prints how many stored Secrets are encrypted with the new key, or how many are not. Arguments: new|other
count_stored() {
  local total=0 next='' page count
  while :; do
    # Each value starts with the names of its provider and key.
    page=$(read_stored 100 "$next" | jq -r --arg kind "$1" \
      --arg start "k8s:enc:$CPR_PARAM_PROVIDER:v1:$CPR_PARAM_KEY_NAME:" '
      select(.header.revision)
      | ([.kvs[]? | select((.value[:160] | @base64d | startswith($start)) == ($kind == "new"))] | length) as $count
      | "\($count) \(if .more then .kvs[-1].key | @base64d + "\u0000" | @base64 else "" end)"' 2>/dev/null) || page=''
    read -r count next <<<"$page"
    [[ $count =~ ^[0-9]+$ ]] || fail 'could not read the Secrets in etcd'
    total=$((total + count))
    [[ -n $next ]] || break
  done
  echo "$total"
}

# Has the API server write the Secrets again until etcd has none of this kind. Arguments: new|other
rewrite_until_none() {
  local attempts=0 left
  left=$(count_stored "$1")
  while [[ $left != 0 ]]; do
    ((++attempts <= 3)) || fail "$left Secrets could not be rewritten; see ${CPR_RUN_DIR#"$ROOT"}/rewrite.log"
    await_api_server
    # An empty patch rewrites a Secret unless it already uses the first key. Unlike `kubectl replace`, it cannot conflict
    # with another writer. A Secret may be deleted meanwhile, so only the count decides whether this has worked.
    {
      local_kubectl get secrets --all-namespaces --output json |
        local_kubectl patch --filename - --type merge --patch '{}'
    } &>"$CPR_RUN_DIR/rewrite.log" || :
    left=$(count_stored "$1")
  done
}
