#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds upstream's end-to-end tests and runs them against Pinnace: those for CertificateSigningRequests, DaemonSets and
# ControllerRevisions in takeover mode, and those for custom resources in standalone mode. The arguments select suites:
# certificates, apps, custom-resources.

source "$(dirname "$0")/lib.sh"

kube_go test -c -vet=off -ldflags="-s -w" -o "$PWD/bin/conformance.test" ./conformance
run go run ./test/conformance "$@"
