#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds the upstream CertificateSigningRequest, DaemonSet and ControllerRevision end-to-end tests and runs them against
# Pinnace in takeover mode. The arguments select suites: certificates, apps.

source "$(dirname "$0")/lib.sh"

kube_go test -c -vet=off -ldflags="-s -w" -o "$PWD/bin/conformance.test" ./conformance
run go run ./test/conformance "$@"
