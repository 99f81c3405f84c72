# For measure-etcd.sh: the total size of each resource type. Values are read in pages, counted and discarded. Pages are
# small, and smaller still for large objects, because etcd keeps several copies of a page in memory.
read -r -d '' count_page <<'JQ' || :
def kind: split("/") as $part
    | if ($part | length) < 4 then "other"
      elif $part[2] == "services" or ($part[2] | contains(".")) then $part[2] + "/" + $part[3]
      else $part[2] end
    | gsub("[^A-Za-z0-9./_-]"; "?");
def bytes: (. // "" | utf8bytelength) * 3 / 4 | floor;
(.kvs // []) as $found
| ([$found[] | {kind: (.key | @base64d | kind), bytes: ((.key | bytes) + (.value | bytes))}] | group_by(.kind)[]
    | "kind \(.[0].kind) \(length) \(map(.bytes) | add)"),
  # Whether more objects remain, how many, the size limit of the next page, and its first key.
  "page \(.more // false) \((.count // 0 | tonumber) - ($found | length)) \([8000000 / ([($found[].value | bytes), 1] | max) | floor, 100] | min | [., 4] | max) \(($found[-1].key // "" | @base64d) + "\u0000" | @base64)"
JQ
weigh_objects() { # SECONDS: writes totals to $work/kinds, and sets unweighed to the number not measured in time
    local until=$((SECONDS + $1)) from to what one two three four last='' key=AA== limit=10 more=true
    : >"$work/weighed"
    # One jq process for all pages: starting jq costs more than counting a page.
    coproc COUNT { exec jq --unbuffered -r "$count_page"; } 3>&- 4>&-
    from=${COUNT[0]} to=${COUNT[1]}
    while [ "$more" = true ] && [ "$key" != "$last" ] && [ "$SECONDS" -lt "$until" ]; do
        last=$key
        # Serializable, not linearizable: reads this member's local data.
        ask_etcd localhost 30 v3/kv/range "{\"key\":\"$key\",\"range_end\":\"AA==\",\"limit\":$limit,\"serializable\":true}" >&"$to" ||
            end_with unknown "the local member could not list its objects: $(last_error)"
        echo >&"$to"
        while read -r -t 30 what one two three four <&"$from"; do
            if [ "$what" = kind ]; then printf '%s %s %s\n' "$one" "$two" "$three" >>"$work/weighed"; continue; fi
            more=$one unweighed=$two limit=$three key=$four
            break
        done
    done
    [ -n "${unweighed:-}" ] || end_with unknown 'the local member listed its objects in an unknown format'
    awk '{ count[$1] += $2; bytes[$1] += $3 } END { for (kind in count) printf "%.0f %d %s\n", bytes[kind], count[kind], kind }' "$work/weighed" |
        sort -rn | awk 'NR <= 200' >"$work/kinds"
}
