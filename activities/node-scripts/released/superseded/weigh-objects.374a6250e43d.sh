# Before measure-etcd.sh: what the objects of each kind take. Values are read page by page, counted as they pass, and never kept. A page has
# few objects, since etcd holds it in memory several times, and fewer where one is large.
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
  # Whether there is more, how much, how many objects the next page may have, and the first key that may be in it.
  "page \(.more // false) \((.count // 0 | tonumber) - ($found | length)) \([8000000 / ([($found[].value | bytes), 1] | max) | floor, 100] | min | [., 4] | max) \(($found[-1].key // "" | @base64d) + "\u0000" | @base64)"
JQ
weigh_objects() { # SECONDS: sets unweighed to how many there was no time for; the sums are in $work/kinds
    local until=$((SECONDS + $1)) patience=30 from to what one two three four last='' key=AA== limit=10 more=true
    : >"$work/weighed"
    # One jq for all pages: to start it costs more than to count one.
    coproc COUNT { exec jq --unbuffered -r "$count_page"; } 3>&- 4>&-
    from=${COUNT[0]} to=${COUNT[1]}
    while [ "$more" = true ] && [ "$key" != "$last" ] && [ "$SECONDS" -lt "$until" ]; do
        last=$key
        # Not linearizable: what this member itself has.
        ask_here /dev/stdout v3/kv/range "{\"key\":\"$key\",\"range_end\":\"AA==\",\"limit\":$limit,\"serializable\":true}" >&"$to" ||
            end_with unknown "its member does not list its objects: $(why_unanswered)"
        echo >&"$to"
        while read -r -t 30 what one two three four <&"$from"; do
            if [ "$what" = kind ]; then printf '%s %s %s\n' "$one" "$two" "$three" >>"$work/weighed"; continue; fi
            more=$one unweighed=$two limit=$three key=$four
            break
        done
    done
    [ -n "${unweighed:-}" ] || end_with unknown 'its member lists its objects in a form that is not known'
    awk '{ count[$1] += $2; bytes[$1] += $3 } END { for (kind in count) printf "%.0f %d %s\n", bytes[kind], count[kind], kind }' "$work/weighed" |
        sort -rn | awk 'NR <= 200' >"$work/kinds"
}
