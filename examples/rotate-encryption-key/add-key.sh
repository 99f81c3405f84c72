#!/usr/bin/env bash
# Prepares the file of each stage, and adds the new key as the second one.

config=$(config_file)

# Arguments: STAGE JQ_FILTER, which makes the stage's list of keys from the original one.
prepare() {
  local text
  text=$(convert json <"$config" | jq --rawfile secret "$CPR_RUN_DIR/new-key" \
    --arg provider "$CPR_PARAM_PROVIDER" --arg name "$CPR_PARAM_KEY_NAME" '
    {name: $name, secret: ($secret | rtrimstr("\n"))} as $new
    | [.resources | to_entries[] | select(.value.resources == ["secrets"]) | .key][0] as $entry
    | .resources[$entry].providers[0][$provider].keys |= if length == 0 or any(.name == $name) then error else '"$2"' end
    ' 2>/dev/null | convert yaml) || fail "could not add the key to ${config#"$ROOT"}; it may have been edited"
  write_file "$CPR_RUN_DIR/$1.yaml" <<<"$text"
}

# original.yaml is written last, so it shows that an earlier attempt has prepared all of them.
if [[ ! -e $CPR_RUN_DIR/original.yaml ]]; then
  prepare added '.[:1] + [$new] + .[1:]'
  prepare promoted '[$new] + .'
  prepare final '[$new]'
  write_file "$CPR_RUN_DIR/original.yaml" <"$config"
fi
require_file original added
enter_stage added
echo "the API server can read with $CPR_PARAM_KEY_NAME"
