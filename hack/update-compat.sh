#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Records the fixtures of test/integration/upgrade and test/compat from the released commit, never from the working tree. After a
# release, add it to hack/releases.txt and run "make update-compat". Requires the git history and "make kube-binaries".

source "$(dirname "$0")/lib.sh"

release=$(awk 'END { print $2 }' hack/releases.txt)

git cat-file -e "$release^{commit}" || stale "Commit $release is not in this clone." 'git fetch --unshallow'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git archive --prefix=pinnace/ "$release" | tar -xf - -C "$work"
run go -C "$work/pinnace" build -ldflags='-s -w' -o "$work/bin/" ./cmd/pinnace ./cmd/registry-gen

run go test -vet=off -run='^TestFixtures$' ./test/integration/upgrade -record-with="$work/bin/pinnace" -record-release="${release:0:8}"

# In a subdirectory, git archives only that directory. Unlike "COMMIT:PATH", this takes the file times from the commit.
chart=test/integration/upgrade/testdata/released-chart.tgz
run git -C artifacts/charts/pinnace archive --prefix=pinnace/ --output="$PWD/$chart" "$release"

# The arguments are those of docs/tutorials/custom-api.md, whose code must compile in this module.
mkdir "$work/toys"
(cd "$work/toys" && run ../bin/registry-gen init example.com/toys --kind=Robot --pinnace=../pinnace)
rm -f test/compat/testdata/scaffold-*.tgz
run tar --numeric-owner -czf "test/compat/testdata/scaffold-${release:0:8}.tgz" -C "$work" toys
