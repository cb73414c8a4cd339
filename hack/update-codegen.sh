#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Writes all generated code from the declarations in pkg/apis, internal/standalone/apis and internal/pki/apis. registry-gen
# runs first, because it writes nothing if a declaration is invalid.

source "$(dirname "$0")/lib.sh"

run go run ./cmd/registry-gen --openapi ./pkg/apis/...
run go run ./cmd/registry-gen --openapi ./internal/standalone/apis/...
run go run ./cmd/registry-gen --openapi ./internal/pki/apis/...
run hack/generate-pki-types.sh

# A test server in aggregated mode installs these manifests, and go:embed cannot reach outside a package.
cp artifacts/components/{renamed/{certificate-roles,users},daemonsets/policy}.yaml internal/envtest/launcher/manifests/
