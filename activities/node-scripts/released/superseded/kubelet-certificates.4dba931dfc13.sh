# For observe-kubelet.sh: parses all certificates in the kubelet's directories with one openssl call, because the
# kubelet keeps every old certificate. `scan` checks individual files only if one is system:masters or unreadable.

# By file: the expiration time of its first certificate, as 20261122203108.
declare -A ends=()
# Sets admins to `none` if there is certainly no admin certificate, otherwise to `unknown`. Sets with_token to the files
# that contain a token.
look_at_certificates() {
    local what file data
    admins=unknown with_token=()
    # A symlink's target may be outside the scanned directories.
    if [ -L "$kubeconfig" ] || [ -L "$bootstrap" ]; then return 0; fi
    # Certificates go to standard output, each after its file name. Other matches go to standard error.
    candidates -exec awk '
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
    { openssl storeutl -noout -text -certs "$work/certificates" 2>/dev/null | awk -v written="$work/certificates" -v groups="$admin_groups" '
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
        /^Total found: / && $3 >= count && !masters { print "none" }' || :; } >"$work/ends"
    while read -r what file; do if [ "$what" = none ]; then admins=none; else ends[$file]=$what; fi; done <"$work/ends"
}

# Sets pem to the first certificate in a file without starting a process. Returns 1 if there is none.
first_pem() { # FILE
    local line
    pem=''
    while IFS= read -r line; do
        case $line in
        '-----BEGIN CERTIFICATE-----') pem=$line ;;
        '-----END CERTIFICATE-----') [ -z "$pem" ] || { pem+=$'\n'$line; return 0; } ;;
        # The certificate is truncated, and the next block may be a key.
        -----*) pem='' ;;
        *) [ -z "$pem" ] || pem+=$'\n'$line ;;
        esac
    done <"$1"
    pem=''
    return 1
}

# Hashes are also computed in one batch.
declare -A sums=()
add_sums() { # FILE...
    local sum file
    while read -r sum file; do sums[$file]=$sum; done < <(exec sha256sum -- "$@" 2>/dev/null)
}
say_hash() { # KEY FILE
    say "$1" "${sums[$2]:-$(hash_of "$2")}"
}
# The files that may contain a credential.
candidates() { # ACTION OF FIND...
    local places=("$root/var/lib/kubelet" "$root/etc/kubernetes") kubelet=$root/var/lib/kubelet file
    # kubeadm keeps the CA keys and its admin kubeconfigs in /etc/kubernetes, so only the kubelet's files there count.
    if [ "$platform" = kubeadm ]; then
        places=("$kubelet")
        for file in "$kubeconfig" "$kubeconfig".cpr-* "$bootstrap" "$pki"; do
            if [ -e "$file" ] && [[ $file != "$kubelet"/* ]]; then places+=("$file"); fi
        done
    fi
    if [ -d "$recovery" ]; then places+=("$recovery"); fi
    # Each directory may itself be a symlink to another disk.
    find -H "${places[@]}" -xdev \( -path "$kubelet/pods" -o -path "$kubelet/plugins*" -o -path "$kubelet/device-plugins" \
        -o -path "$root/etc/kubernetes/*" -type d ! -path "$pki" \) -prune -o -type f -size -1024k "$@"
}
