# Before observe-kubelet.sh: every certificate in the kubelet's directories through openssl at once. A kubelet keeps all that it has ever had, so
# one by one they would cost a master more each month. Only where one is of system:masters, or cannot be read, does `scan` ask which.

# By file: when the first certificate in it ends, as 20261122203108.
declare -A ends=()
# Sets admins to `none` if it is certain that there is none, else to `unknown`; and with_token to the files that hold a token.
look_at_certificates() {
    local what file data
    admins=unknown with_token=()
    # What a link leads to may lie anywhere.
    if [ -L "$kubeconfig" ] || [ -L "$bootstrap" ]; then return 0; fi
    # Certificates go to standard output, each behind the name of its file; all else that is found to standard error.
    candidates -exec awk '
        FNR == 1 { within = 0 }
        /eyJ[A-Za-z0-9_-]+\.eyJ/ && !told[FILENAME]++ { print "token " FILENAME >"/dev/stderr" }
        /BEGIN (TRUSTED |X509 )?CERTIFICATE-----/ { within = 1; print "@" FILENAME }
        within { print }
        /END (TRUSTED |X509 )?CERTIFICATE-----/ { within = 0 }
        {
            # Each one counts, not each line: a kubeconfig may be one line of JSON.
            rest = $0
            while ((at = index(rest, "client-certificate-data")) > 0) {
                rest = substr(rest, at + 23)
                data = "unreadable"
                if (match(rest, /^"?: *"?[A-Za-z0-9+\/=]+/)) { data = substr(rest, 1, RLENGTH); sub(/^"?: *"?/, "", data) }
                print "data " data >"/dev/stderr"
            }
        }' {} + >"$work/certificates" 2>"$work/beside" || return 0
    while read -r what data; do
        case $what in
        token) with_token+=("$data") ;;
        data) { echo '@'; base64 -d <<<"$data" || return 0; echo; } >>"$work/certificates" ;;
        *) return 0 ;;
        esac
    done <"$work/beside"
    { openssl storeutl -noout -text -certs "$work/certificates" 2>/dev/null | awk -v written="$work/certificates" '
        # After each name one certificate is expected at least.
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
        /^ +Subject:/ && /[=,\/+ ]O ?= ?"?system:masters"?([,\/+ ]|$)/ { masters++ }
        /^Total found: / && $3 >= count && !masters { print "none" }' || :; } >"$work/ends"
    while read -r what file; do if [ "$what" = none ]; then admins=none; else ends[$file]=$what; fi; done <"$work/ends"
}

# Sets pem to the first certificate in a file, without any process; returns 1 if there is none.
first_pem() { # FILE
    local line
    pem=''
    while IFS= read -r line; do
        case $line in
        '-----BEGIN CERTIFICATE-----') pem=$line ;;
        '-----END CERTIFICATE-----') [ -z "$pem" ] || { pem+=$'\n'$line; return 0; } ;;
        # The certificate was cut off, and what begins here may be a key.
        -----*) pem='' ;;
        *) [ -z "$pem" ] || pem+=$'\n'$line ;;
        esac
    done <"$1"
    pem=''
    return 1
}

# All hashes in one go, too.
declare -A sums=()
add_sums() { # FILE...
    local sum file
    while read -r sum file; do sums[$file]=$sum; done < <(exec sha256sum -- "$@" 2>/dev/null)
}
say_hash() { # KEY FILE
    say "$1" "${sums[$2]:-$(hash_of "$2")}"
}
