#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Compiles the packages and tests of every module for macOS, without linking them.

source "$(dirname "$0")/lib.sh"

# The flags are those of hack/build-release.sh, without its profile. hack/kube only has upstream's tests.
for module in $(code_modules | grep -vx hack/kube); do
  GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 run go -C "$module" list -trimpath -tags=grpcnotrace -export -test ./... >/dev/null
done
