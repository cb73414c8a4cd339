#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Records the baselines for hack/verify-compat.sh from the released commit, never from the working tree. After a release,
# change the commit below and run "make update-compat". Requires the git history and "make kube-binaries".

source "$(dirname "$0")/lib.sh"

release=ca6d837

git cat-file -e "$release^{commit}" || stale "Commit $release is not in this clone." 'git fetch --unshallow'
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
git archive "$release" | tar -xf - -C "$tree"

run go run ./hack/apicheck --record --dir="$tree" hack/apicheck/released-api.gz

run go -C "$tree" build -o pinnace ./cmd/pinnace
run go test -vet=off ./pkg/integration/upgrade -record-with="$tree/pinnace"

app=cmd/pinnace/app
if [[ ! -e $tree/$app/compat_test.go ]]; then
  # ca6d837 predates the test, and does not register the server flags with cobra.
  sed 's/newRoot(nil)/rootWithServerFlags(t)/' $app/compat_test.go >"$tree/$app/compat_test.go"
  cat >"$tree/$app/serverflags_test.go" <<'GO'
package app

import (
	"testing"

	"github.com/pinnace-io/pinnace/pkg/server/options"
	"github.com/spf13/cobra"
)

func rootWithServerFlags(t *testing.T) *cobra.Command {
	root := newRoot(nil)
	presets := map[string]func() (*options.Options, error){"standalone": options.NewStandalone, "aggregated": options.NewAggregated}
	for _, cmd := range root.Commands() {
		if preset := presets[cmd.Name()]; preset != nil {
			o, err := preset()
			if err != nil {
				t.Fatal(err)
			}
			for _, set := range sections(o).FlagSets {
				cmd.Flags().AddFlagSet(set)
			}
		}
	}
	return root
}
GO
fi
run go -C "$tree" test -vet=off -run='^TestReleasedFlags$' ./$app -record-flags="$PWD/$app/testdata/released-flags.txt"
