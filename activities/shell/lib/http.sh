# Batches requests in one curl, because on a busy master a process costs more than a request.

# The output of file::read.
declare FILE_TEXT
# curl's configuration for each queued request, by name.
declare -A HTTP_REQUESTS=()
# The output of http::read_response.
declare HTTP_STATUS CURL_EXIT_CODE HTTP_BODY

# Sets FILE_TEXT to the file's contents, up to 4 MiB, or to empty if the file is gone. Unlike $(<…), needs no
# subshell.
# Arguments: FILE
file::read() {
    FILE_TEXT=''
    IFS= read -rd '' -n 4194304 FILE_TEXT <"$1" || :
}

# Reports a file's contents.
# Arguments: KEY FILE
cpr::report_file() {
    local FILE_TEXT
    file::read "$2"
    cpr::report "$1" "$FILE_TEXT"
}

# Reports a function's output, without a subshell.
# Arguments: KEY FUNCTION [ARGUMENT...]
cpr::report_output() {
    "${@:2}" >"$WORK_DIR/output"
    cpr::report_file "$1" "$WORK_DIR/output"
}

# Defines a request for http::send.
# curl reads its configuration from a file in /run, so secrets never appear in arguments.
# Arguments: NAME URL [CURL_CONFIG_LINE...]
http::queue() {
    printf -v "HTTP_REQUESTS[$1]" '%s\n' silent globoff 'noproxy = "*"' "max-time = $((3 * TIMEOUT_FACTOR))" "url = \"$2\"" \
        "output = \"$WORK_DIR/$1\"" "write-out = \"$1 %{http_code} %{exitcode}\\n\"" "${@:3}"
}

# Sends queued requests in parallel.
# Appends one line per request to $WORK_DIR/answers: name, HTTP status (000 if none) and curl's exit code.
# Arguments: NAME...
http::send() {
    local name all='' output jobs=()
    for name; do
        all+=${all:+$'next\n'}${HTTP_REQUESTS[$name]}
        : >"$WORK_DIR/$name"
    done
    printf %s "$all" >"$WORK_DIR/questions"
    curl -q -Z -K "$WORK_DIR/questions" >"$WORK_DIR/together" 2>/dev/null || :
    file::read "$WORK_DIR/together"
    output=$'\n'$FILE_TEXT
    for name; do
        if [[ $output =~ $'\n'("$name "[0-9]{3}" "[0-9]+) ]]; then
            printf '%s\n' "${BASH_REMATCH[1]}" >>"$WORK_DIR/answers"
        else
            http::send_one "$name" &
            jobs+=($!)
        fi
    done
    if [ ${#jobs[@]} != 0 ]; then
        wait "${jobs[@]}"
    fi
}

# Like http::send, for one request.
# Before 7.75, curl cannot run parallel requests or does not report an exit code for each.
# Arguments: NAME
http::send_one() {
    local output status=000 exit_code=0
    printf %s "${HTTP_REQUESTS[$1]}" >"$WORK_DIR/questions.$1"
    output=$(curl -q -K "$WORK_DIR/questions.$1" 2>/dev/null) || exit_code=$?
    if [[ $output =~ ^"$1 "([0-9]{3}) ]]; then
        status=${BASH_REMATCH[1]}
    fi
    printf '%s %s %s\n' "$1" "$status" "$exit_code" >>"$WORK_DIR/answers"
}

# Sets HTTP_STATUS, CURL_EXIT_CODE and HTTP_BODY from the latest response to this request.
# Arguments: NAME
http::read_response() {
    local name code end
    HTTP_STATUS=000
    CURL_EXIT_CODE=0
    HTTP_BODY=''
    while read -r name code end; do
        if [ "$name" = "$1" ]; then
            HTTP_STATUS=$code
            CURL_EXIT_CODE=$end
        fi
    done <"$WORK_DIR/answers"
    if [ -e "$WORK_DIR/$1" ]; then
        file::read "$WORK_DIR/$1"
        HTTP_BODY=$FILE_TEXT
    fi
}
