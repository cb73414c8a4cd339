#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Prints two Secrets for "kubectl apply", with the mutual TLS certificates of the etcd members and Pinnace. They are valid for ten
# years. The CA key is discarded, so no other client can get a certificate. To replace the certificates, see
# docs/operations/etcd.md. Needs openssl. The optional argument is the namespace.

set -euo pipefail
umask 077

namespace=${1:-pinnace-system}
days=3650
key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

# issue writes NAME.key and NAME.crt. The remaining arguments are X.509 extensions in OpenSSL's configuration syntax.
issue() {
  local name=$1
  shift
  printf '%s\n' 'keyUsage=critical,digitalSignature' 'subjectKeyIdentifier=hash' "$@" >"$name.cnf"
  openssl req -new "${key[@]}" -subj "/CN=$name" -keyout "$name.key" -out "$name.csr" 2>/dev/null
  openssl x509 -req -in "$name.csr" -CA ca.crt -CAkey ca.key -days "$days" -extfile "$name.cnf" -out "$name.crt" 2>/dev/null
}

# secret prints a Secret with NAME's certificate and key.
secret() {
  cat <<YAML
---
apiVersion: v1
kind: Secret
metadata:
  name: $1
  namespace: $namespace
type: kubernetes.io/tls
data:
  ca.crt: $(openssl base64 -A -in ca.crt)
  tls.crt: $(openssl base64 -A -in "$1.crt")
  tls.key: $(openssl base64 -A -in "$1.key")
YAML
}

openssl req -x509 "${key[@]}" -subj /CN=pinnace-etcd-ca -days "$days" -addext keyUsage=critical,keyCertSign \
  -keyout ca.key -out ca.crt 2>/dev/null

names=DNS:localhost
for member in 0 1 2; do
  names+=",DNS:pinnace-etcd-$member.pinnace-etcd.$namespace.svc"
done
# The members also need client auth, to connect to their peers.
issue pinnace-etcd-server "subjectAltName=$names" extendedKeyUsage=serverAuth,clientAuth
issue pinnace-etcd-client extendedKeyUsage=clientAuth

secret pinnace-etcd-server
secret pinnace-etcd-client
