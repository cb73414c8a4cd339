// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// This test covers only failures of the init command. The tutorial test in test/integration/docs covers a successful run.
func TestInitWritesNothingOnError(t *testing.T) {
	checkout, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("main.go", nil, 0o600))
	for args, want := range map[string]string{
		"":                                "requires one module path",
		"../toys":                         "invalid module path",
		"example.com/toys --knd=Robot":    "unknown flag: --knd",
		"example.com/3d":                  `--name "3d"`,
		"example.com/pinnace":             "data directory",
		"example.com/toys --group=toys":   `--group "toys"`,
		"example.com/toys --version=1":    `--version "1"`,
		"example.com/toys --kind=":        `--kind ""`,
		"example.com/toys --kind=robot":   `--kind "robot"`,
		"example.com/toys --kind=Status":  "conflicts with a name",
		"example.com/toys --plural=Mice":  `--plural "Mice"`,
		"example.com/toys --pinnace=none": "must be the directory of a Pinnace checkout",
		"example.com/toys":                "main.go already exists; run registry-gen init in an empty directory, or add a server to this module",
	} {
		if _, stderr, code := run(t, append([]string{"init", "--pinnace=" + checkout}, strings.Fields(args)...)...); code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("init %s: got exit code %d and %q, want %q", args, code, stderr, want)
		}
		if entries, err := os.ReadDir("."); err != nil || len(entries) != 1 {
			t.Fatalf("after init %s, the directory has %v (error %v), want one entry", args, entries, err)
		}
	}
}
