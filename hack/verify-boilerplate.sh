#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Fails if a Go file, script or build file lacks the license header.

source "$(dirname "$0")/lib.sh"

header=hack/boilerplate/boilerplate.go.txt
lines=$(wc -l <"$header")
bad=0
while IFS= read -r -d '' file; do
  # The examples must match the output of registry-gen init, which has no license header.
  [[ $file == ./examples/* ]] && grep -q '^// Code generated .* DO NOT EDIT\.$' "$file" && continue
  if ! cmp -s <(cat "$header" && echo) <(head -n "$((lines + 1))" "$file"); then
    echo "missing header: $file" >&2
    bad=1
  fi
done < <(find_files -name '*.go')
((bad == 0)) || stale "Some Go files do not start with the header in $header." 'make update-boilerplate'

while IFS= read -r -d '' file; do
  if ! head -n 5 "$file" | grep -q '^# SPDX-License-Identifier: Apache-2.0$'; then
    echo "missing license header: $file" >&2
    bad=1
  fi
done < <(find_files -name '*.sh' -o -name Makefile -o -name Dockerfile -o -path './.ci/*' -o -name '*.yml' -o -name '*.yaml')
((bad == 0)) || stale 'Some files have no license header.' 'copy the two SPDX lines from hack/lib.sh'
