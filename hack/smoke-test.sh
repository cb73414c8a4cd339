#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Exercises an installed binary in a temporary directory: checks its version, starts it in standalone mode, has it sign
# an OpenSSL CSR, verifies the certificate and applies a DaemonSet. It then rolls that out in a test cluster, which the
# binary of the image (--image) must refuse.

source "$(dirname "$0")/lib.sh"

usage='usage: hack/smoke-test.sh /ABSOLUTE/PATH/TO/pinnace EXPECTED_VERSION [--image]'
pinnace=${1:?$usage} version=${2:?$usage}
require kubectl openssl

work=$(mktemp -d)
server=
cleanup() {
  if [[ -n $server ]]; then
    kill "$server" 2>/dev/null && wait "$server" || true
    printf '\nServer log:\n%s\n' "$(cat server.log)" >&2
  fi
  rm -rf "$work"
}
trap cleanup EXIT
cd "$work"
export KUBECONFIG=$work/data/admin.kubeconfig KUBECACHEDIR=$work/cache

fail() {
  echo "FAIL: $1" >&2
  exit 1
}

# expect runs a command and checks that its output contains the first argument.
expect() {
  local output
  output=$(run "${@:2}")
  echo "$output"
  [[ $output == *"$1"* ]] || fail "the output does not contain \"$1\""
}

expect "$version" "$pinnace" version
expect "$version" "$pinnace" --version

echo 'waiting for pinnace standalone to become ready'
"$pinnace" standalone --data-dir=data --secure-port=0 >server.log 2>&1 &
server=$!
deadline=$((SECONDS + 60))
until grep -s '^Pinnace is ready' server.log; do
  kill -0 "$server" 2>/dev/null || fail 'the server exited'
  ((SECONDS < deadline)) || fail 'the server was not ready within 60 seconds'
  sleep 0.2
done
expect "+pinnace-${version//+/.}" kubectl version

run openssl genrsa -out client.key 2048
run openssl req -new -key client.key -subj /O=testers/CN=smoke-test -out client.csr
run kubectl apply -f - <<YAML
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: smoke-test}
spec:
  signerName: kubernetes.io/kube-apiserver-client
  usages: [digital signature, client auth]
  request: $(openssl base64 -A -in client.csr)
YAML
run kubectl certificate approve smoke-test
run kubectl wait csr/smoke-test --for='jsonpath={.status.certificate}' --timeout=60s
kubectl get csr/smoke-test -o 'jsonpath={.status.certificate}' | openssl base64 -d -A >client.crt
run openssl verify -purpose sslclient -CAfile data/pki/ca.crt client.crt

# Authenticating with the certificate shows that it has the requested key and subject.
url=$(kubectl config view -o 'jsonpath={.clusters[0].cluster.server}')
expect 'smoke-test testers' kubectl --kubeconfig=/dev/null --server="$url" --certificate-authority=data/pki/ca.crt \
  --client-certificate=client.crt --client-key=client.key \
  auth whoami -o 'jsonpath={.status.userInfo.username} {.status.userInfo.groups[0]}'

cat >daemonset.yaml <<YAML
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: default}
spec:
  selector:
    matchLabels: {app: agent}
  template:
    metadata:
      labels: {app: agent}
    spec:
      containers:
      - {name: agent, image: example.com/agent:v1}
YAML
run kubectl apply -f daemonset.yaml
expect 'example.com/agent:v1 RollingUpdate' kubectl get daemonset/agent --namespace=default \
  -o 'jsonpath={.spec.template.spec.containers[0].image} {.spec.updateStrategy.type}'

kill "$server"
wait "$server" || fail "the server exited with status $? after SIGTERM"
server=

if [[ ${3:-} == --image ]]; then
  # shellcheck disable=SC2016 # the inner shell expands $0
  expect 'needs the full program' sh -c '! "$0" test-cluster -- true 2>&1' "$pinnace"
else
  expect 'successfully rolled out' "$pinnace" test-cluster -- \
    sh -ec 'kubectl apply -f daemonset.yaml; kubectl rollout status daemonset/agent --timeout=2m'
fi
echo "PASS: pinnace $version"
