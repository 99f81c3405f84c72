# Before observe-kubelet.sh: many questions in one curl, since on a busy master each program that is started costs more than a question.

# Sets text to what is in a file, up to 4 MiB; to nothing if it has gone. Unlike $(<…) it starts no other shell.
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
# What curl is to do stands in a file in /run, so that no secret is ever an argument.
ask_later() { # NAME URL [LINE OF CURL'S CONFIGURATION...]
    printf -v "question[$1]" '%s\n' silent globoff 'noproxy = "*"' 'max-time = 3' "url = \"$2\"" "output = \"$work/$1\"" \
        "write-out = \"$1 %{http_code} %{exitcode}\\n\"" "${@:3}"
}
# Adds a line for each to $work/answers: its name, the HTTP status (000: none) and curl's exit code.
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
# Before 7.75 curl cannot ask several at once, or does not say how each of them ended.
ask_alone() { # NAME
    local said rc=0
    printf %s "${question[$1]}" >"$work/questions.$1"
    said=$(curl -q -K "$work/questions.$1" 2>/dev/null) || rc=$?
    [[ $said =~ ^"$1 "([0-9]{3}) ]] || said=''
    printf '%s %s %s\n' "$1" "${BASH_REMATCH[1]:-000}" "$rc" >>"$work/answers"
}
# Sets status and rc to how its newest answer ended, and reply to what was said.
answer_of() { # NAME
    local name code end
    status=000 rc=0 reply=''
    while read -r name code end; do if [ "$name" = "$1" ]; then status=$code rc=$end; fi; done <"$work/answers"
    if [ -e "$work/$1" ]; then text_of "$work/$1"; reply=$text; fi
}
