# For observe-kubelet.sh: parses all certificates in the kubelet's directories with one openssl call, because the
# kubelet keeps every old certificate. Individual files are checked only if one is system:masters or unreadable.
# uses: x509

# By file: the expiration time of its first certificate, as 20261122203108.
declare -A CERT_EXPIRY=()
# The output of kubelet_files::scan.
declare ADMIN_CERTS FILES_WITH_TOKEN
# The output of kubelet_files::read_first_pem.
declare FIRST_PEM
# By file: its SHA-256.
declare -A FILE_HASHES=()
# The output of platform::find_credential_paths.
declare CREDENTIAL_PATHS

# Sets ADMIN_CERTS to `none` if there is certainly no admin certificate, otherwise to `unknown`. Sets FILES_WITH_TOKEN
# to the files that contain a token.
kubelet_files::scan() {
    local what file data
    ADMIN_CERTS=unknown
    FILES_WITH_TOKEN=()
    # A symlink's target may be outside the scanned directories.
    if [ -L "$KUBELET_KUBECONFIG" ] || [ -L "$BOOTSTRAP_KUBECONFIG" ]; then
        return 0
    fi
    # Certificates go to standard output, each after its file name. Other matches go to standard error.
    kubelet_files::find -exec awk '
        FNR == 1 { within = 0 }
        /eyJ[A-Za-z0-9_-]+\.eyJ/ && !told[FILENAME]++ { print "token " FILENAME >"/dev/stderr" }
        /BEGIN (TRUSTED |X509 )?CERTIFICATE-----/ { within = 1; print "@" FILENAME }
        within { print }
        /END (TRUSTED |X509 )?CERTIFICATE-----/ { within = 0 }
        {
            # Count occurrences, not lines: a kubeconfig may be a single line of JSON.
            rest = $0
            while ((at = index(rest, "client-certificate-data")) > 0) {
                rest = substr(rest, at + 23)
                data = "unreadable"
                if (match(rest, /^"?: *"?[A-Za-z0-9+\/=]+/)) {
                    data = substr(rest, 1, RLENGTH)
                    sub(/^"?: *"?/, "", data)
                }
                print "data " data >"/dev/stderr"
            }
        }' {} + >"$WORK_DIR/certificates" 2>"$WORK_DIR/beside" || return 0
    while read -r what data; do
        case $what in
        token) FILES_WITH_TOKEN+=("$data") ;;
        data)
            {
                echo '@'
                base64 -d <<<"$data" || return 0
                echo
            } >>"$WORK_DIR/certificates"
            ;;
        *) return 0 ;;
        esac
    done <"$WORK_DIR/beside"
    { openssl storeutl -noout -text -certs "$WORK_DIR/certificates" 2>/dev/null |
        awk -v written="$WORK_DIR/certificates" -v groups="$ADMIN_GROUPS" '
        # At least one certificate is expected after each file name.
        BEGIN {
            while ((getline line <written) > 0) {
                if (line ~ /^@/) { file[count++] = substr(line, 2); first = 1 }
                else if (line ~ /BEGIN (TRUSTED |X509 )?CERTIFICATE-----/) { if (!first) count++; first = 0 }
            }
        }
        /^[0-9]+: Certificate/ { now = file[$1 + 0] }
        /^ +Not After *:/ && now && !(now in told) {
            told[now]
            gsub(/:/, "", $6)
            printf "%04d%02d%02d%s %s\n", $7, (index("JanFebMarAprMayJunJulAugSepOctNovDec", $4) + 2) / 3, $5, $6, now
        }
        /^ +Subject:/ && $0 ~ "[=,/+ ]O ?= ?\"?" groups "\"?([,/+ ]|$)" { masters++ }
        /^Total found: / && $3 >= count && !masters { print "none" }' || :; } >"$WORK_DIR/ends"
    while read -r what file; do
        if [ "$what" = none ]; then
            ADMIN_CERTS=none
        else
            CERT_EXPIRY[$file]=$what
        fi
    done <"$WORK_DIR/ends"
}

# Sets FIRST_PEM to the first certificate in a file without starting a process. Returns 1 if there is none.
# Arguments: FILE
kubelet_files::read_first_pem() {
    local line
    FIRST_PEM=''
    while IFS= read -r line; do
        case $line in
        '-----BEGIN CERTIFICATE-----') FIRST_PEM=$line ;;
        '-----END CERTIFICATE-----')
            if [ -n "$FIRST_PEM" ]; then
                FIRST_PEM+=$'\n'$line
                return 0
            fi
            ;;
        # The certificate is truncated, and the next block may be a key.
        -----*) FIRST_PEM='' ;;
        *)
            if [ -n "$FIRST_PEM" ]; then
                FIRST_PEM+=$'\n'$line
            fi
            ;;
        esac
    done <"$1"
    FIRST_PEM=''
    return 1
}

# Adds to FILE_HASHES with one process.
# Arguments: FILE...
kubelet_files::hash_all() {
    local sum file
    while read -r sum file; do
        FILE_HASHES[$file]=$sum
    done < <(exec sha256sum -- "$@" 2>/dev/null)
}

# Reports a file's hash, from FILE_HASHES if possible.
# Arguments: KEY FILE
kubelet_files::report_hash() {
    cpr::report "$1" "${FILE_HASHES[$2]:-$(file::sha256 "$2")}"
}

# Runs find on the files that may contain a credential.
# Arguments: FIND_ACTION...
kubelet_files::find() {
    local kubelet=$ROOT/var/lib/kubelet
    platform::find_credential_paths
    if [ -d "$RECOVERY_DIR" ]; then
        CREDENTIAL_PATHS+=("$RECOVERY_DIR")
    fi
    # Each directory may itself be a symlink to another disk.
    find -H "${CREDENTIAL_PATHS[@]}" -xdev \( -path "$kubelet/pods" -o -path "$kubelet/plugins*" -o \
        -path "$kubelet/device-plugins" \
        -o -path "$ROOT/etc/kubernetes/*" -type d ! -path "$KUBELET_PKI" \) -prune -o -type f -size -1024k "$@"
}
