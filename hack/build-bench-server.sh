#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Generates and builds bin/webapps/server, which "make bench-crd" measures.

source "$(dirname "$0")/lib.sh"

# The server needs the same modules as the fleet example, and its directory is as far from the repository root.
rm -rf bin/webapps
mkdir -p bin
cp -R hack/bench/testdata/webapps bin/webapps
cp examples/fleet/go.mod examples/fleet/go.sum bin/webapps
cd bin/webapps
run go mod edit -module=example.com/webapps
run go run github.com/pinnace-io/pinnace/cmd/registry-gen --all ./pkg/apis/...
run go build -o server .
