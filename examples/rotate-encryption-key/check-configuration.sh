#!/usr/bin/env bash
# Read-only. Fails unless the other scripts understand this master's encryption configuration.

path=$(flag encryption-provider-config)
config=$ROOT$path
[[ -f $config && ! -L $config ]] || fail "$path is not a regular file on the host"

problem=$(convert json <"$config" | jq -rs --arg provider "$CPR_PARAM_PROVIDER" --arg name "$CPR_PARAM_KEY_NAME" '
  [.[].resources[] | select(.resources | index("secrets"))] as $entries
  | if length != 1 then "must have one document"
    elif [$entries[].resources] != [["secrets"]] then "must have one entry for Secrets, without other resources"
    elif $entries[0].providers[0] | has($provider) | not then "does not have \($provider) as its first provider"
    elif [$entries[0].providers[][].keys[]?.name] | index($name) then "already has a key named \($name)"
    else "" end' 2>/dev/null) || fail "$path could not be parsed"
[[ -z $problem ]] || fail "$path $problem"

# A restart would also apply any change that the API server has not loaded yet.
running=$(api_server_containers --output json | jq -r '.containers[] | "\(.id) \(.createdAt)"')
[[ $running =~ ^([[:alnum:]]+)\ ([0-9]+)$ ]] || fail 'expected exactly one running API server'
id=${BASH_REMATCH[1]}
created=${BASH_REMATCH[2]}
changed=$(stat -c %.9Z "$config")
((created > ${changed/./})) || fail "$path has changed since the API server started; restart the API server first"
crictl --timeout 10s inspect "$id" | jq -e --arg path "$path/" '
  [.status.mounts[] | select((.containerPath | rtrimstr("/") + "/") as $mount | $path | startswith($mount))]
  | max_by(.containerPath | length) | . != null and .hostPath == .containerPath' >/dev/null ||
  fail "the API server does not mount $path from the same path on the host"

# Otherwise, finding no Secret with an old key would prove nothing.
overrides=$(flag etcd-servers-overrides '')
[[ $overrides != *secrets* ]] || fail 'Secrets are stored in a separate etcd cluster'
stored=$(read_stored 1 | jq -r 'select(.header.revision) | .kvs | length' 2>/dev/null) || stored=''
[[ -n $stored ]] || fail "could not read the Secrets in etcd with the API server's credentials"
listed=$(local_kubectl get secrets --all-namespaces --no-headers | wc -l)
((stored > 0 || listed == 0)) || fail 'the Secrets are not where --etcd-prefix says'
