#!/bin/sh
# Usage, on an OpenVPN server: certificates.sh CLIENT...
# Creates a CA, and a key and certificate for the server and for each client. The clients download their files over HTTP.
# That is acceptable only in a lab.
set -eu
mkdir -p /run/pki/download
cd /run/pki

create() {
	name=$1
	shift
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 365 -subj "/CN=$name" -keyout - "$@"
}

issue() {
	create "$1" -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext keyUsage=digitalSignature \
		-addext "extendedKeyUsage=$2"
}

create ca -out ca.crt >ca.key
issue server serverAuth >server.pem
for client; do
	issue "$client" clientAuth >"download/$client.pem"
done
cp ca.crt download/
busybox httpd -p 8080 -h download
