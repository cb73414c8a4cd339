// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestClusterBackupFlags covers the command lines that fail before any connection is made.
func TestClusterBackupFlags(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(file, []byte(`{apiVersion: v1, kind: Config, contexts: [{name: second, context: {cluster: production}}],
  clusters: [{name: production, cluster: {server: "https://cluster.invalid"}}]}`), 0o600))
	for args, want := range map[string]string{
		"restore FILE --kubeconfig=FILE":                                "--kubeconfig requires --service",
		"backup new --scheduled=old":                                    "--scheduled requires --service",
		"restore FILE --service= --overwrite":                           "must be a namespace and a name",
		"restore FILE --service=a/b --data-dir=data":                    "--data-dir cannot be combined with --service",
		"backup new --service=a/b --scheduled=":                         "--scheduled must name a backup",
		"backup new --service=a/b --list-scheduled":                     "cannot be combined with FILE",
		"backup FILE --service=a/b --kubeconfig=FILE --context=second":  "already exists",
		"restore FILE --service=a/b --kubeconfig=FILE --context=second": `a/b in cluster "production" at https://cluster.invalid: pass --overwrite`,
	} {
		var stdout, stderr strings.Builder
		if code := Execute(t.Context(), strings.Fields(strings.ReplaceAll(args, "FILE", file)), &stdout, &stderr); code == 0 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: got exit code %d and %q, want an error with %q", args, code, &stderr, want)
		}
	}
}
