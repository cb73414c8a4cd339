#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds the upstream CertificateSigningRequest end-to-end tests and runs them against Pinnace in takeover mode.

source "$(dirname "$0")/lib.sh"

kube_go test -c -vet=off -o "$PWD/bin/conformance.test" ./conformance
run go run ./hack/conformance
