# For measure-etcd.sh: the total size of each resource type. Values are read in pages, counted and discarded. Pages are
# small, and smaller still for large objects, because etcd keeps several copies of a page in memory.
# uses: etcd-gateway

# The number of objects that were not measured in time.
declare UNMEASURED_OBJECTS
# A jq program, defined below.
declare COUNT_PAGE_JQ

read -r -d '' COUNT_PAGE_JQ <<'JQ' || :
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
  (((.count // 0 | tonumber) - ($found | length)) as $remaining
    | ([8000000 / ([($found[].value | bytes), 1] | max) | floor, 100] | min | [., 4] | max) as $limit
    | (($found[-1].key // "" | @base64d) + "\u0000" | @base64) as $next
    | "page \(.more // false) \($remaining) \($limit) \($next)")
JQ

# Writes the totals to $WORK_DIR/kinds, and sets UNMEASURED_OBJECTS.
# Arguments: SECONDS
space::measure_objects() {
    local deadline=$((SECONDS + $1)) from to what one two three four last='' key=AA== limit=10 more=true
    : >"$WORK_DIR/weighed"
    # One jq process for all pages: starting jq costs more than counting a page.
    coproc { exec jq --unbuffered -r "$COUNT_PAGE_JQ"; } 3>&- 4>&-
    from=${COPROC[0]}
    to=${COPROC[1]}
    while [ "$more" = true ] && [ "$key" != "$last" ] && [ "$SECONDS" -lt "$deadline" ]; do
        last=$key
        # Serializable, not linearizable: reads this member's local data.
        etcd::request localhost 30 v3/kv/range \
            "{\"key\":\"$key\",\"range_end\":\"AA==\",\"limit\":$limit,\"serializable\":true}" >&"$to" ||
            cpr::abort unknown "the local member could not list its objects: $(cpr::last_error)"
        echo >&"$to"
        while read -r -t 30 what one two three four <&"$from"; do
            if [ "$what" = kind ]; then
                printf '%s %s %s\n' "$one" "$two" "$three" >>"$WORK_DIR/weighed"
                continue
            fi
            more=$one
            UNMEASURED_OBJECTS=$two
            limit=$three
            key=$four
            break
        done
    done
    [ -n "${UNMEASURED_OBJECTS:-}" ] || cpr::abort unknown 'the local member listed its objects in an unknown format'
    awk '{ count[$1] += $2; bytes[$1] += $3 }
        END { for (kind in count) printf "%.0f %d %s\n", bytes[kind], count[kind], kind }' "$WORK_DIR/weighed" |
        sort -rn | awk 'NR <= 200' >"$WORK_DIR/kinds"
}
