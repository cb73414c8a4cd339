#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs each fuzz target in the given directories. A failing input is saved in testdata/fuzz, where "go test" replays it.
#
# Usage: hack/fuzz.sh [DURATION [DIRECTORY...]]

set -euo pipefail
cd "$(dirname "$0")/.."

each=${1:-30s}
shift || true

binaries=$(mktemp -d)
trap 'rm -rf "$binaries"' EXIT
# "go test -fuzz" would instrument and recompile all dependencies, which takes ten minutes. Instrumenting this module is
# enough to guide the fuzzer.
counting="-gcflags=$(go list -m)/...=-d=libfuzzer"
cache=$(go env GOCACHE)/fuzz/$(go list -m)

# only_timed_out detects a spurious failure at the end of -fuzztime, which Go reports before 1.27 (go.dev/issue/75804).
only_timed_out() {
  ! grep -q 'Failing input written' "$1" && [[ $(sed -n '/^--- FAIL/,/^FAIL/p' "$1" | sed 1d) == $'    context deadline exceeded\nFAIL' ]]
}

grep -rl --include='*_test.go' '^func Fuzz' "${@:-.}" | sort | while read -r file; do
  package=$(dirname "$file")
  go test -c "$counting" -o "$binaries/test" "./$package"
  grep -o '^func Fuzz[A-Za-z0-9]*' "$file" | cut -c6- | while read -r target; do
    printf '=== %s in %s, for %s\n' "$target" "$package" "$each"
    (cd "$package" && "$binaries/test" -test.run='^$' -test.fuzz="^$target\$" -test.fuzztime="$each" -test.fuzzminimizetime=20s \
      -test.fuzzcachedir="$cache/$package") </dev/null 2>&1 | tee "$binaries/log" || only_timed_out "$binaries/log"
  done
done
