# copy-file.sh NODE read|write|remove FILE: one end of a custom runbook's copyStep. FILE is a name in the run's
# directory. `read` returns its content in base64, which is also the input of `write`. The content may be secret.

NODE=$1
MODE=$2
NAME=$3
RUN_DIR=$ROOT/var/lib/cpr-runbooks/$CPR_RUN
FILE=$RUN_DIR/files/$NAME
MAX_BYTES=262144

cpr::expect_node "$NODE"
[[ $NAME =~ ^[[:alnum:]_][[:alnum:]_.-]*$ ]] || cpr::refuse "'$NAME' is not a valid file name"
cpr::lock
case $MODE in
read)
    [[ -f $FILE && ! -L $FILE ]] || cpr::refuse "no earlier step has written the file ${FILE#"$ROOT"}"
    (($(stat -c %s "$FILE") <= MAX_BYTES)) || cpr::refuse "${FILE#"$ROOT"} is larger than 256 KiB"
    CONTENT=$(base64 -w0 <"$FILE")
    cpr::report content "$CONTENT"
    ;;
write)
    cpr::refuse_if_aborted
    mkdir -p "$RUN_DIR/files"
    cpr::remove_on_exit "$RUN_DIR/partial"
    base64 -d <<<"$CPR_INPUT" | base64 -d >"$RUN_DIR/partial"
    if [[ -e $FILE ]] && ! cmp -s "$RUN_DIR/partial" "$FILE"; then
        cpr::refuse "${FILE#"$ROOT"} already exists with other content, which later steps may have used"
    fi
    sync "$RUN_DIR/partial"
    file::replace "$RUN_DIR/partial" "$FILE"
    cpr::log "received $NAME"
    ;;
remove)
    mkdir -p "$RUN_DIR"
    # An attempt that lost its worker may still be waiting for the lock.
    cpr::write_file "$RUN_DIR/aborted" ''
    rm -f "$FILE"
    cpr::log "removed $NAME"
    ;;
*) cpr::fail "unknown mode '$MODE'" ;;
esac
cpr::finish ok
