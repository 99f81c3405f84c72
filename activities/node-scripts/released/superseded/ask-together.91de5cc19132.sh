# Batches requests in one curl, because on a busy master a process costs more than a request.

# Sets text to the file's contents, up to 4 MiB, or to empty if the file is gone. Unlike $(<…), needs no subshell.
text_of() { # FILE
    text=''
    IFS= read -rd '' -n 4194304 text <"$1" || :
}
say_file() { # KEY FILE
    local text
    text_of "$2"
    say "$1" "$text"
}
say_output() { # KEY FUNCTION
    "$2" >"$work/output"
    say_file "$1" "$work/output"
}

declare -A question=()
# curl reads its configuration from a file in /run, so secrets never appear in arguments.
ask_later() { # NAME URL [LINE OF CURL'S CONFIGURATION...]
    printf -v "question[$1]" '%s\n' silent globoff 'noproxy = "*"' 'max-time = 3' "url = \"$2\"" "output = \"$work/$1\"" \
        "write-out = \"$1 %{http_code} %{exitcode}\\n\"" "${@:3}"
}
# Appends one line per request to $work/answers: name, HTTP status (000 if none) and curl's exit code.
ask_together() { # NAME...
    local name all='' said alone=()
    for name; do
        all+=${all:+$'next\n'}${question[$name]}
        : >"$work/$name"
    done
    printf %s "$all" >"$work/questions"
    curl -q -Z -K "$work/questions" >"$work/together" 2>/dev/null || :
    text_of "$work/together"
    said=$'\n'$text
    for name; do
        if [[ $said =~ $'\n'("$name "[0-9]{3}" "[0-9]+) ]]; then printf '%s\n' "${BASH_REMATCH[1]}" >>"$work/answers"
        else ask_alone "$name" & alone+=($!); fi
    done
    [ ${#alone[@]} = 0 ] || wait "${alone[@]}"
}
# Before 7.75, curl cannot run parallel requests or does not report an exit code for each.
ask_alone() { # NAME
    local said rc=0
    printf %s "${question[$1]}" >"$work/questions.$1"
    said=$(curl -q -K "$work/questions.$1" 2>/dev/null) || rc=$?
    [[ $said =~ ^"$1 "([0-9]{3}) ]] || said=''
    printf '%s %s %s\n' "$1" "${BASH_REMATCH[1]:-000}" "$rc" >>"$work/answers"
}
# Sets status, rc and reply from the latest response to this request.
answer_of() { # NAME
    local name code end
    status=000 rc=0 reply=''
    while read -r name code end; do if [ "$name" = "$1" ]; then status=$code rc=$end; fi; done <"$work/answers"
    if [ -e "$work/$1" ]; then text_of "$work/$1"; reply=$text; fi
}
