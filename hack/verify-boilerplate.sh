#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Fails if a Go file, script or build file lacks the license header.

source "$(dirname "$0")/lib.sh"

missing=$(find_files -name '*.go' -o -name '*.sh' -o -name Makefile -o -name Dockerfile -o -path './.ci/*' -o -name '*.yml' -o -name '*.yaml' |
  xargs -0 awk -f hack/boilerplate/missing.awk)
[[ -n $missing ]] || exit 0

while IFS= read -r file; do echo "missing license header: $file" >&2; done <<<"$missing"
if grep -q '\.go$' <<<"$missing"; then
  stale 'Some Go files do not start with the header in hack/boilerplate/boilerplate.go.txt.' 'make update-boilerplate'
fi
stale 'Some files have no license header.' 'copy the two SPDX lines from hack/lib.sh'
