// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// pipeOf returns the path that a shell passes for <(cat path).
func pipeOf(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	r, w, err := os.Pipe()
	require.NoError(t, err)
	t.Cleanup(func() { _ = r.Close() })
	defer w.Close()
	if _, err := w.Write(content); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("/dev/fd/%d", r.Fd())
}

func TestOpenFiles(t *testing.T) {
	for flag, field := range map[string]func(CompletedOptions) string{
		"--audit-policy-file":         func(o CompletedOptions) string { return o.Audit.PolicyFile },
		"--audit-webhook-config-file": func(o CompletedOptions) string { return o.Audit.WebhookOptions.ConfigFile },
		"--kubeconfig":                func(o CompletedOptions) string { return o.Cluster.Authentication.RemoteKubeConfigFile },
		"--tracing-config-file":       func(o CompletedOptions) string { return o.Tracing.ConfigFile },
	} {
		t.Run(flag, func(t *testing.T) {
			withPipe := func(content string) CompletedOptions {
				path := filepath.Join(t.TempDir(), "file")
				o, err := NewAggregated()
				require.NoError(t, err)
				require.NoError(t, errors.Join(os.WriteFile(path, []byte(content), 0o600), o.Parse([]string{flag, pipeOf(t, path)})))
				completed, err := o.Complete()
				require.NoError(t, err)
				return completed
			}
			_, _, err := withPipe("kind: Config\n---\nkind: Config").OpenFiles(t.Context())
			if err == nil || !strings.HasPrefix(err.Error(), flag) || !strings.Contains(err.Error(), "line 2: ") {
				t.Errorf("file with two YAML documents: got %v, want an error that names the flag and line 2", err)
			}

			original := withPipe("\ufeff---\n---\napiVersion: v1\nkind: Config\ncurrent-context: here\n")
			opened, files, err := original.OpenFiles(t.Context())
			require.NoError(t, err)
			defer files.Close()
			if field(original) == field(opened) {
				t.Error("both options have the same path: OpenFiles modified the original options or did not replace the pipe")
			}
			for range 2 {
				if config, err := clientcmd.LoadFromFile(field(opened)); err != nil || config.CurrentContext != "here" {
					t.Errorf("got %v, %v; want a kubeconfig whose current context is \"here\"", config, err)
				}
			}
		})
	}
}

func TestEmptyFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(path, []byte("# to do\n"), 0o600))
	for flags, required := range map[string]bool{
		"--signers-config": true, "--authentication-config": true, "--authorization-config": true, "--audit-policy-file": true,
		"--encryption-provider-config": true, "--encryption-provider-config-automatic-reload --encryption-provider-config": true,
		"--tracing-config-file": false,
	} {
		o, err := NewStandalone()
		require.NoError(t, err)
		require.NoError(t, o.Parse(append(strings.Fields(flags), path, "--data-dir="+t.TempDir())))
		completed, err := o.Complete()
		require.NoError(t, err)
		if err = completed.Validate(); err == nil {
			var files io.Closer
			if _, files, err = completed.OpenFiles(t.Context()); err == nil {
				require.NoError(t, files.Close())
			}
		}
		if (err != nil) != required || (required && !strings.Contains(err.Error(), ": the file is empty")) {
			t.Errorf("%s: got %v", flags, err)
		}
	}
}
