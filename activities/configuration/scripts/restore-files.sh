# restore-files.sh NODE run|rollback PROGRAMS (FILE SHA256 COPY COPY_SHA256)...: replaces each file with its copy, or
# removes it if COPY_SHA256 is `missing`. Then restarts the programs, which are separated by spaces.
# uses: file-changes restart

changes::begin "$1" "$2" restore-files
read -ra PROGRAMS <<<"$3"
FILES=("${@:4}")

if [ "$2" = rollback ]; then
    changes::restore
    restart::programs "${PROGRAMS[@]}"
    changes::finish 'restored the replaced files'
fi

ETCD_CHECK=(restart::require_safe_etcd)
for ((i = 0; i < ${#FILES[@]}; i += 4)); do
    changes::check "$ROOT${FILES[i]}" "${FILES[i + 1]}"
    [ "${FILES[i + 3]}" != missing ] || continue
    # A health check may prune the record at any time.
    cp -p "$ROOT${FILES[i + 2]}" "$WORK_DIR/$i" || :
    [ "$(file::sha256 "$WORK_DIR/$i")" = "${FILES[i + 3]}" ] ||
        cpr::refuse "the last known good copy of ${FILES[i]} is missing or damaged"
    if [ "$ROOT${FILES[i]}" = "$ETCD_MANIFEST" ]; then
        ETCD_CHECK=(restart::require_etcd_data "$WORK_DIR/$i")
    fi
done
"${ETCD_CHECK[@]}"
if [[ $3 == *runtime* ]]; then
    restart::require_safe_runtime
fi

DONE=''
for ((i = 0; i < ${#FILES[@]}; i += 4)); do
    if [ "${FILES[i + 3]}" = missing ]; then
        changes::remove "$ROOT${FILES[i]}" "${FILES[i + 1]}"
        DONE+="${DONE:+, }removed ${FILES[i]}"
    else
        changes::replace "$ROOT${FILES[i]}" "${FILES[i + 1]}" "$WORK_DIR/$i"
        DONE+="${DONE:+, }restored ${FILES[i]}"
    fi
done
changes::once restart restart::programs "${PROGRAMS[@]}"
changes::finish "$DONE. The replaced files are in ${STEP_DIR#"$ROOT"}/before"
