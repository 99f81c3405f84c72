#!/bin/sh
# certificates.sh DIRECTORY HOST [CLIENT]...
#
# For a server that was installed by hand; `cpr install` manages its own certificates.
#
# Creates in DIRECTORY a CA (ca), certificates for Temporal and PostgreSQL on HOST, and one for each CLIENT, as NAME.crt
# and NAME.key. A rerun keeps the CA and renews the other certificates, which are valid for one year.
#
# Anyone with a client certificate has full access to Temporal. Do not keep ca.key on the server.
set -eu
umask 077
[ $# -ge 2 ] || { echo "Usage: certificates.sh DIRECTORY HOST [CLIENT]..." >&2; exit 2; }
directory=$1 host=$2
shift 2
mkdir -p "$directory"
cd "$directory"

key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1"; }

if [ ! -e ca.crt ]; then
	key ca.key
	openssl req -x509 -new -key ca.key -subj "/CN=Temporal of $host" -days 3650 -out ca.crt \
		-addext "keyUsage=critical,keyCertSign,cRLSign"
fi

# issue NAME EXTENSIONS: replaces the old certificate only after the new one is complete.
issue() {
	key "$1.key.new"
	printf '%s\n' "basicConstraints=CA:FALSE" "$2" >"$1.ext"
	openssl req -new -key "$1.key.new" -subj "/CN=$1" |
		openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -days 365 -extfile "$1.ext" -out "$1.crt.new"
	mv "$1.key.new" "$1.key"
	mv "$1.crt.new" "$1.crt"
	rm "$1.ext"
}

names="subjectAltName=DNS:$host,DNS:localhost,IP:127.0.0.1"
issue temporal "extendedKeyUsage=serverAuth,clientAuth
$names"
issue postgres "extendedKeyUsage=serverAuth
$names"
for client in "$@"; do
	case $client in
	ca | temporal | postgres | *[!A-Za-z0-9._-]*) echo "A client cannot be called '$client'." >&2; exit 2 ;;
	esac
	issue "$client" "extendedKeyUsage=clientAuth"
done
chmod 644 ./*.crt
