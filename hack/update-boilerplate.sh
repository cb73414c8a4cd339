#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Adds the license header to Go files that lack it.

source "$(dirname "$0")/lib.sh"

header=hack/boilerplate/boilerplate.go.txt
lines=$(wc -l <"$header")
while IFS= read -r -d '' file; do
  # The examples must match the output of registry-gen init, which has no license header.
  [[ $file == ./examples/* ]] && grep -q '^// Code generated .* DO NOT EDIT\.$' "$file" && continue
  if ! cmp -s <(cat "$header" && echo) <(head -n "$((lines + 1))" "$file"); then
    echo "header added: $file" >&2
    { cat "$header" && echo && cat "$file"; } >"$file.headed"
    cat "$file.headed" >"$file" && rm "$file.headed"
  fi
done < <(find_files -name '*.go')
