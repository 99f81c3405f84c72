# Run as root by `cpr doctor`. Prints which of the given programs are missing, and etcd's database size. Read-only.
export LC_ALL=C PATH="${CPR_BIN:+$CPR_BIN:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
echo "cpr-user $(id -u)"
for name; do
    command -v "$name" >/dev/null || echo "cpr-missing $name"
done
command -v kubectl >/dev/null || command -v oc >/dev/null || echo 'cpr-missing kubectl'
echo "cpr-etcd $(stat -c %s /var/lib/etcd/member/snap/db 2>/dev/null)"
