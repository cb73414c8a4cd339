#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Generates the server in test/customserver/testdata, and runs its tests: actions, streams and computed resources in both modes, and
# the commands of docs/extending/migrating-a-crd.md. Requires the Kubernetes binaries in KUBEBUILDER_ASSETS.
#
# Usage: hack/test-custom-server.sh [go test flags]

source "$(dirname "$0")/lib.sh"

# The tests of the root module that build a server.
run env PINNACE_TEST_EXTENDED=1 PATH="$PATH:$KUBEBUILDER_ASSETS" go test -vet=off -timeout=45m "$@" \
  -run 'TestGeneratedServerWorks|TestExistingTypesAreServed|TestReservedNamesAreServed|TestAddingAResource|TestCustomAPITutorial' ./cmd/registry-gen/internal/codegen ./test/integration/docs

module=github.com/pinnace-io/pinnace
checkout=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cp -R test/customserver/testdata/. go.mod go.sum "$work"
cd "$work" || exit
# The module's path lets its tests import internal/testing.
go mod edit -module="$module/test/toys" -require="$module@v0.0.0" -replace="$module=$checkout"
run go run "$module/cmd/registry-gen" --all ./pkg/apis/...
run go test -vet=off -timeout=20m "$@" . -checkout="$checkout"
