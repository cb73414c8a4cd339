#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Builds the static binary for release archives or, from ./cmd/pinnace-image, for the container image.
# GOOS and GOARCH select the platform.

source "$(dirname "$0")/lib.sh"

output=${1:?usage: hack/build-release.sh OUTPUT [PACKAGE]}
package=${2:-./cmd/pinnace}
stamp=$(hack/version.sh ldflags)
# The Makefile explains grpcnotrace and -s -w. "make update-pgo" records the profile.
CGO_ENABLED=0 run hack/go-build.sh "$output" "$package" \
  -pgo=hack/release.pgo -trimpath -buildvcs=false -tags=grpcnotrace -ldflags="-s -w $stamp"
