# reset-checkpoint.sh NODE run|rollback FILE SHA256: moves away a checkpoint that the kubelet rejects. The kubelet then
# writes a new one, so changes::remove would take that for somebody else's edit.
# uses: file-changes restart

changes::begin "$1" "$2" reset-checkpoint
FILE=$ROOT$3
SAVED=$STEP_DIR/before$3

if [ "$2" = rollback ]; then
    [ -e "$SAVED" ] || changes::finish "$3 had not been moved"
    systemctl stop kubelet
    changes::install "$SAVED" "$FILE"
    restart::unit kubelet
    changes::finish "restored $3"
fi

restart::require_safe_etcd
if [ ! -e "$SAVED" ]; then
    changes::check "$FILE" "$4"
    changes::install "$FILE" "$SAVED"
fi
if cmp -s "$FILE" "$SAVED"; then
    rm "$FILE"
fi
changes::once restart restart::unit kubelet
changes::finish "moved $3 to ${SAVED#"$ROOT"}, and restarted the kubelet"
