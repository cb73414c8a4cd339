// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type tree map[string]string

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got error %v, want one with %q", err, part)
	}
}

func (files tree) writeTo(t *testing.T, dir string) string {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	}
	return dir
}

// wantTree checks that the files below dir, except lock files, match want. A replaced-<time> directory is compared as "replaced".
func wantTree(t *testing.T, dir string, want tree) {
	t.Helper()
	got := tree{}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "LOCK" {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		if first, rest, _ := strings.Cut(name, "/"); strings.HasPrefix(first, "replaced-") {
			name = "replaced/" + rest
		}
		got[name] = string(content)
		return err
	}))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("files (-want +got):\n%s", diff)
	}
}

func archiveOf(t *testing.T, files tree) []byte {
	t.Helper()
	var archive bytes.Buffer
	require.NoError(t, Source{DataDir: files.writeTo(t, t.TempDir())}.writeArchive(t.Context(), &archive, newManifest(time.Unix(1e9, 0))))
	return archive.Bytes()
}
