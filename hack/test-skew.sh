#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs the commands of bin/pinnace against the server of the last release, and the reverse. Also upgrades projected DaemonSets
# from that release. Requires the git history, Helm and "make kube-binaries".
#
# Usage: hack/test-skew.sh [--build-only]    With the flag, it builds only the release, and does not use bin/pinnace.

source "$(dirname "$0")/lib.sh"

release=$(awk 'END { print $2 }' hack/releases.txt)
current=$PWD/bin/pinnace
released=$PWD/bin/released/$release/pinnace
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

if [[ ! -x $released ]]; then
  git cat-file -e "$release^{commit}" || stale "Commit $release is not in this clone." 'git fetch --unshallow'
  git archive "$release" | tar -xf - -C "$work"
  run go -C "$work" build -ldflags='-s -w' -o "$released" ./cmd/pinnace
fi
[[ ${1:-} != --build-only ]] || exit 0

run go test -c -vet=off -ldflags='-s -w' -o "$work/" ./test/integration/{upgrade,aggregated}
# The aggregated suite would skip itself without these programs.
export PATH=$PWD/bin/kube:$PWD/bin/.ci-tools/bin:$PATH
require helm kube-apiserver
(cd test/integration/aggregated && run "$work/aggregated.test" -test.run='^TestProjectionUpgrade$' -released-server="$released")
cd test/integration/upgrade
test=("$work/upgrade.test" -test.run='^TestCommandsWithReleasedServer$')
run env PINNACE_TEST_BINARY="$current" "${test[@]}" -released-server="$released"
run env PINNACE_TEST_BINARY="$released" "${test[@]}" -released-server="$current"
