#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Adds the license header to Go files that lack it.

source "$(dirname "$0")/lib.sh"

find_files -name '*.go' | xargs -0 awk -f hack/boilerplate/missing.awk | while IFS= read -r file; do
  echo "header added: $file" >&2
  { cat hack/boilerplate/boilerplate.go.txt && echo && cat "$file"; } >"$file.headed"
  cat "$file.headed" >"$file" && rm "$file.headed"
done
