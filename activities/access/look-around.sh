# Run as root by `cpr doctor`. Prints which of the given programs are missing or too old. Read-only.
export LC_ALL=C PATH="${CPR_BIN:+$CPR_BIN:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin"
echo "cpr-user $(id -u)"
for name; do
    command -v "$name" >/dev/null || echo "cpr-missing $name"
done
command -v kubectl >/dev/null || command -v oc >/dev/null || echo 'cpr-missing kubectl'
jq -n '"" | @base64d' >/dev/null 2>&1 || echo 'cpr-old jq'
echo cpr-done
