#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs go build in the current directory, and reports its progress. A quick build prints nothing.
#
# Usage: hack/go-build.sh OUTPUT PACKAGE [go build flags]
# PROGRESS_SECONDS is the time between reports.

set -euo pipefail
output=$1 package=$2
shift 2

# report counts the import paths that "go build -v" prints, and passes on its other lines, such as downloads and errors.
report() {
  local line total='' count=0 last=$SECONDS import_path='^[[:alnum:]._~/-]+$'
  while IFS= read -r line; do
    if [[ ! $line =~ $import_path ]]; then
      printf '%s\n' "$line"
      continue
    fi
    count=$((count + 1))
    ((SECONDS - last >= ${PROGRESS_SECONDS:-10})) || continue
    last=$SECONDS
    # The total includes cached packages, which go build does not print.
    [[ -n $total ]] || total=$(go list -deps "$@" "$package" </dev/null | grep -c .)
    printf '%s: compiling package %d of at most %d, after %d s\n' "${output##*/}" "$count" "$total" "$SECONDS"
  done
}

go build -v "$@" -o "$output" "$package" 2>&1 | report "$@" >&2
