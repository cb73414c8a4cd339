#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs test/envtest and the unchanged suites of controller-runtime and trust-manager through "pinnace envtest".
#
# Usage: hack/test-envtest.sh [go test flags]

source "$(dirname "$0")/lib.sh"

# Two specs of controller-runtime expect an informer not to have synced right after its start. -cpu=1 ensures that,
# however fast the server is.
flags=(-vet=off -count=1 -p=4 -cpu=1 -ldflags='-s -w' "$@")
on_pinnace=(bin/pinnace envtest --kubectl-path=bin/kube/kubectl --)
# Gomega's default of one second is too short for a busy machine. Only a failing spec waits for this long.
export GOMEGA_DEFAULT_EVENTUALLY_TIMEOUT=1m

# Unlike go build, go run keeps the executable in Go's cache.
run go run -exec=install k8s.io/sample-apiserver bin/sample-apiserver
run "${on_pinnace[@]}" go -C test/envtest test "${flags[@]}" . github.com/cert-manager/trust-manager/test/integration/{bundle,clusterbundle} \
  sigs.k8s.io/controller-runtime/pkg/{client,cache,manager,controller,builder,envtest,metrics/filters}

# Three specs of this suite listen on one port, and do not wait for the previous listener to close. The second and the
# third therefore each get a process of their own. With -exec, the three processes need only one link.
second='for multi-webhook'
third='without a manager'
suite='"$@" -ginkgo.fail-on-empty'
processes="$suite -ginkgo.skip=\"$second|$third\" && $suite -ginkgo.focus=\"$second\" && $suite -ginkgo.focus=\"$third\""
run "${on_pinnace[@]}" go -C test/envtest test "${flags[@]}" -exec="sh -c '$processes' sh" sigs.k8s.io/controller-runtime/pkg/webhook
