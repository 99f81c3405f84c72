# For observe-kubelet.sh: the kubelet's credentials, and the identity that the API server gives them. Observations never
# authenticate as cluster-admin: a file with an admin or unreadable credential is described but never used.
may_be_admin() { # FILE; sets not_asked to the reason why it is not used
    [ -f "$1" ] && holds_admin "$1" || return 1
    not_asked="it contains ${found/a credential of system:masters/cluster-admin}, which is never used for checks"
}
may_speak_as_admin() { # KUBECONFIG; the same, including the certificate that it references
    local certificate
    if may_be_admin "$1"; then return 0; fi
    [ -f "$1" ] || return 1
    if ! read_form "$1"; then not_asked=$unreadable; return 0; fi
    certificate=${form[cert_file]}
    case $certificate in /*) certificate=$root$certificate ;; *) certificate=${1%/*}/$certificate ;; esac
    may_be_admin "$certificate"
}

# Adds the request to the batch if curl can reproduce this kubeconfig and no credential can be cluster-admin.
# Inconclusive requests are retried below with kubectl.
ask_as_form_later() { # NAME PATH JSON, the form
    local credential
    [ "$admins" = none ] && [ -z "${form[tls_name]}${form[token_file]}${form[other]}" ] || return 0
    [[ ${form[server]} != *[\"\\]* ]] || return 0
    if [ -n "${form[cert_data]}" ] && [ -n "$client_key" ] && [ -z "${form[cert_file]}${form[token]}" ]; then
        # kubeconfig_form has just written the certificate to this file.
        text_of "$work/embedded"
        { printf '%s\n' "$text"; base64 -d <<<"$client_key" || return 0; } >"$work/$1.pem"
        credential=("cert = \"$work/$1.pem\"" "key = \"$work/$1.pem\"")
    elif [ -n "${form[cert_file]}" ] && [ -z "${form[cert_data]}${form[token]}" ]; then
        # The certificate must be one of those already scanned.
        [ "$named" = yes ] && [ "${form[key_file]}" = "${form[cert_file]}" ] && [ -n "${ends[${current_file:-none}]:-}" ] || return 0
        credential=("cert = \"$current\"" "key = \"$current\"")
    elif [ -z "${form[cert_file]}${form[cert_data]}" ] && [[ ${form[token]} =~ ^[A-Za-z0-9._-]+$ ]]; then credential=("header = \"Authorization: Bearer ${form[token]}\"")
    else return 0; fi
    authorities
    [ "$ca_sum" != missing ] || return 0
    ask_later "$1" "${form[server]%/}$2" "cacert = \"$ca\"" "${credential[@]}" 'max-time = 4' 'header = "Content-Type: application/json"' "data = \"${3//\"/\\\"}\""
    together+=("$1")
}
# Sets ca to a file with the form's CA bundle, and ca_sum to its hash. Both kubeconfigs usually have the same bundle.
declare -A ca_sums=()
authorities() {
    local key="${form[ca_data]} ${form[ca_file]}"
    if [ -z "${ca_sums[$key]:-}" ]; then
        ca=$work/ca.${#ca_sums[@]}
        form_ca >"$ca"
        ca_sum=missing
        if [ -s "$ca" ]; then read -r ca_sum _ < <(exec sha256sum <"$ca"); fi
        ca_sums[$key]="$ca_sum $ca"
    fi
    ca_sum=${ca_sums[$key]%% *} ca=${ca_sums[$key]#* }
}

# The identity of the kubelet's kubeconfig, from the response to `who`. Sets who (yes, rejected, unknown), who_detail,
# who_name and who_groups.
identity() {
    local name='"username": *"([^"\\]+)"' groups='"groups": *\[([^]\\]*)\]'
    who=unknown who_detail='' who_name='' who_groups=''
    case "$status $rc" in
    20[01]' 0')
        if [[ $reply =~ $groups ]]; then who_groups=${BASH_REMATCH[1]//[\" $'\t\n']/} who_groups=${who_groups//,/$'\n'}; fi
        if [[ $reply =~ $name ]]; then who_name=${BASH_REMATCH[1]}; fi
        if [ "$who_name" = "system:node:$node" ]; then who=yes who_detail=yes; return; fi ;;
    '401 0') who=rejected who_detail=Unauthorized; return ;;
    '000 28') who_detail='no response within 4 s'; return ;;
    esac
    if [ "$named" = missing ]; then who_detail="unable to read client-cert ${current#"$root"}"
    elif may_speak_as_admin "$kubeconfig"; then who_detail=$not_asked who_name='' who_groups=''
    else who_with "$kubeconfig"; fi
}
who_with() { # FILE
    local rc
    who=unknown who_name='' who_groups=''
    first_try
    while :; do
        rc=0
        timeout 6 "$kubectl" --kubeconfig="$1" --request-timeout=4s create --raw "$reviews" -f - <<<"$review" >"$work/who" 2>"$work/why" || rc=$?
        [ "$rc" != 0 ] && is_dropped "$(tail -n1 "$work/why")" && once_more || break
    done
    if [ "$rc" = 0 ]; then
        who_name=$(jq -r '.status.userInfo.username // ""' "$work/who" 2>/dev/null || :)
        who_groups=$(jq -r '.status.userInfo.groups // [] | .[]' "$work/who" 2>/dev/null || :)
    fi
    if [ -n "$who_name" ]; then who=yes who_detail=yes; return; fi
    who_detail="exit code $rc: $(tail -n1 "$work/why" | cut -c1-200)"
    if grep -qE 'Unauthorized|must be logged in' "$work/why"; then who=rejected who_detail=Unauthorized; fi
}

# Can the bootstrap kubeconfig create CSRs? Sets accepted and accepted_detail.
bootstrap_accepted() {
    accepted=unknown accepted_detail='the file does not exist'
    [ -e "$bootstrap" ] || return 0
    answer_of may
    if [ "$rc" = 0 ] && judge_access "$status" "$reply"; then return 0; fi
    if [ "$rc" = 28 ]; then accepted_detail='no response within 4 s'; return 0; fi
    if may_speak_as_admin "$bootstrap"; then accepted_detail=$not_asked; else ask_with "$bootstrap"; fi
}

# The kubelet's client certificate. Needs no further checks if the API server has just accepted it as this node.
certificate() {
    if [ ! -e "$current" ] && [ ! -L "$current" ]; then say certState missing; return; fi
    if [ ! -e "$current" ]; then say certState dangling; say certLink "$(readlink "$current")"; return; fi
    if [ -L "$current" ]; then say certLink "$current_file"; fi
    if [ "$named $who" = 'yes yes' ] && first_pem "$current"; then say certState present; say certPem "$pem"; return; fi
    if ! openssl x509 -in "$current" -outform PEM >"$work/cert" 2>/dev/null; then say certState corrupt; say certDetail 'no certificate in the file'; return; fi
    if ! openssl pkey -in "$current" -pubout >"$work/key" 2>/dev/null; then say certState corrupt; say certDetail 'no private key in the file'; return; fi
    openssl x509 -in "$current" -noout -pubkey >"$work/certkey"
    if ! cmp -s "$work/key" "$work/certkey"; then say certState corrupt; say certDetail 'the private key does not match the certificate'; return; fi
    say certState present
    say certPem "$(<"$work/cert")"
}

# The kubelet's certificate files, newest first. One that is still valid can be relinked.
find_client_files() { # sets clients, and current_file to the current one
    local file number
    clients=() current_file=''
    for file in "$pki"/kubelet-client-*.pem; do
        [ -f "$file" ] && [ ! -L "$file" ] || continue
        number=${#clients[@]}
        while [ "$number" -gt 0 ] && [ ! "${clients[number - 1]}" -nt "$file" ]; do clients[number]=${clients[number - 1]}; number=$((number - 1)); done
        clients[number]=$file
        if [ "$file" -ef "$current" ]; then current_file=$file; fi
    done
    clients=("${clients[@]:0:20}")
}
client_files() {
    local number file asked=0
    unset api_url
    for number in "${!clients[@]}"; do
        file=${clients[number]}
        say "client.$number.path" "${file#"$root"}"
        say_hash "client.$number.sha256" "$file"
        if [ "$file" = "$current_file" ]; then say "client.$number.current" yes; else say "client.$number.current" no; fi
        client_file "client.$number" "$file"
    done
}
client_file() { # PREFIX FILE
    local accepted=unknown matches=no is_named=no now
    printf -v now '%(%Y%m%d%H%M%S)T' -1
    # The certificate that the kubelet's kubeconfig references has already been tested.
    if [ "$named" = yes ] && [ "$2" = "$current_file" ]; then is_named=yes accepted=$who; fi
    if [ "$is_named $who" = 'yes yes' ] && first_pem "$2"; then
        say "$1.pem" "$pem"
        matches=yes
    # An expired certificate is unusable, so its key is not checked.
    elif [ -n "${ends[$2]:-}" ] && [[ ${ends[$2]} < $now ]] && first_pem "$2"; then say "$1.pem" "$pem"
    elif openssl x509 -in "$2" -outform PEM >"$work/one" 2>/dev/null; then
        say "$1.pem" "$(<"$work/one")"
        openssl x509 -in "$work/one" -noout -pubkey >"$work/one-public"
        if openssl pkey -in "$2" -pubout >"$work/one-key" 2>/dev/null && cmp -s "$work/one-key" "$work/one-public"; then matches=yes; fi
        if [ "$accepted $matches" = 'unknown yes' ] && [ "$asked" -lt 3 ] && is_own_and_valid "$work/one"; then
            [ -n "${api_url+set}" ] || server_of "$kubeconfig" "$bootstrap"
            if [ -n "$api_url" ]; then asked=$((asked + 1)) accepted=$(accepts "$2"); fi
            # No response: testing the next certificate would time out too.
            if [ "$accepted" = unknown ]; then asked=3; fi
        fi
    fi
    say "$1.keyMatches" "$matches"
    say "$1.accepted" "$accepted"
}

# The admin kubeconfigs that the platform keeps on every master. Reported only if the kubelet has lost its own identity.
# The step that installs one tests it immediately beforehand.
admin_kubeconfig() { # NAME PREFIX
    local file=$admin_kubeconfigs/$1.kubeconfig
    [ -e "$file" ] || return 0
    kubeconfig_form "$2" "$file"
    say "$2.path" "${file#"$root"}"
}

# Reports a kubeconfig's structure, never its secrets.
kubeconfig_form() { # PREFIX FILE
    local claims value
    if [ ! -e "$2" ]; then say "$1.state" missing; return; fi
    say_hash "$1.sha256" "$2"
    if ! read_form "$2"; then form=(); say "$1.state" unreadable; say "$1.detail" "$unreadable"; return; fi
    authorities
    say "$1.state" present
    say "$1.server" "${form[server]}"
    say "$1.caSha256" "$ca_sum"
    say "$1.tlsServerName" "${form[tls_name]}"
    say "$1.certificatePath" "${form[cert_file]}"
    say "$1.keyPath" "${form[key_file]}"
    if [ -n "${form[cert_data]}" ]; then
        { base64 -d <<<"${form[cert_data]}" || :; } >"$work/embedded" 2>/dev/null
        first_pem "$work/embedded" || pem=unreadable
        say "$1.embeddedPem" "$pem"
    fi
    if [ -n "${form[token]}" ]; then
        say "$1.token" yes
        claims=$(claims_of "${form[token]}")
        set_claim sub "$claims"
        say "$1.tokenSubject" "$value"
        set_claim exp "$claims"
        say "$1.tokenExpires" "$value"
    fi
    if [ -n "${form[token_file]}" ]; then say "$1.token" file; fi
    if [ -n "${form[other]}" ]; then say "$1.other" yes; fi
}
