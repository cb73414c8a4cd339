#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds upstream's end-to-end tests and runs them against Pinnace: those for CertificateSigningRequests, DaemonSets and
# ControllerRevisions in takeover mode, and those for custom resources in standalone mode. The arguments select suites:
# certificates, apps, custom-resources.
#
# With the first argument test-cluster, it runs the tests for "pinnace test-cluster" instead. The other arguments are then
# flags of test/conformance/testcluster.

source "$(dirname "$0")/lib.sh"

# The test packages are large and mostly wait, so optimizing them costs more time than it saves.
kube_go test -c -vet=off -tags=selinux,grpcnotrace,conformance \
  -gcflags='k8s.io/kubernetes/test/...=-N -l' -ldflags="-s -w" -o "$PWD/bin/conformance.test" ./conformance
if [[ ${1:-} == test-cluster ]]; then
  run go run ./test/conformance/testcluster -kubectl="${KUBEBUILDER_ASSETS:-$PWD/bin/kube}/kubectl" "${@:2}"
else
  run go run ./test/conformance "$@"
fi
