#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Records the fixtures of test/integration/upgrade from the released commit, never from the working tree. After a release,
# add it to hack/releases.txt and run "make update-compat". Requires the git history and "make kube-binaries".

source "$(dirname "$0")/lib.sh"

release=$(awk 'END { print $2 }' hack/releases.txt)

git cat-file -e "$release^{commit}" || stale "Commit $release is not in this clone." 'git fetch --unshallow'
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
git archive "$release" | tar -xf - -C "$tree"

run go -C "$tree" build -o pinnace ./cmd/pinnace
run go test -vet=off -run='^TestFixtures$' ./test/integration/upgrade -record-with="$tree/pinnace" -record-release="${release:0:8}"

# In a subdirectory, git archives only that directory. Unlike "COMMIT:PATH", this takes the file times from the commit.
chart=test/integration/upgrade/testdata/released-chart.tgz
run git -C artifacts/charts/pinnace archive --prefix=pinnace/ --output="$PWD/$chart" "$release"
