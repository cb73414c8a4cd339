// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	_ "github.com/pinnace-io/pinnace/cmd/pinnace/app" // Invalidates cached test results when the binary's source changes.
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// BinaryEnv is the environment variable that holds the absolute path of a prebuilt pinnace binary.
const BinaryEnv = "PINNACE_TEST_BINARY"

// Binary returns the path of the pinnace binary. Unless BinaryEnv is set, it builds the binary. The build happens once per
// package if the package uses Main, and otherwise on every call.
func Binary(t testing.TB) string {
	t.Helper()
	SkipIfExternal(t, "the test runs the pinnace binary")
	if path := os.Getenv(BinaryEnv); path != "" {
		// For a file in the module, this also adds its size and time to the key of cached test results. Running it does not.
		_, err := os.Stat(path)
		require.NoError(t, err)
		return path
	}
	build := shared.binary
	if build == nil {
		build = buildOnce(t.Context(), t.TempDir())
	}
	path, err := build()
	require.NoError(t, err)
	return path
}

func buildOnce(ctx context.Context, dir string) func() (string, error) {
	return sync.OnceValues(func() (string, error) {
		path := filepath.Join(dir, "pinnace")

		build := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-o", path, "github.com/pinnace-io/pinnace/cmd/pinnace")
		if out, err := build.CombinedOutput(); err != nil {
			return "", fmt.Errorf("building pinnace: %w: %s", err, out)
		}
		return path, nil
	})
}
