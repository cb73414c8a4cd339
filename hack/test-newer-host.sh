#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs TestNewerHost behind a kube-apiserver of the next Kubernetes release. Requires Helm and "make kube-binaries".
# It builds that kube-apiserver once, into bin/newer-host.
#
# Usage: hack/test-newer-host.sh [go test flags]

source "$(dirname "$0")/lib.sh"

version=v1.38.0-rc.0
host=$PWD/bin/newer-host/$version/kube-apiserver

require helm
[[ -x $host ]] || run hack/kube/build-apiserver.sh "$version" "$host"
run env PINNACE_TEST_KUBE_APISERVER="$host" go test -vet=off -count=1 -v ./test/integration/aggregated -run='^TestNewerHost$' "$@"
