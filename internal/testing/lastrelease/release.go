// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package lastrelease gives tests the user documentation of the last release, and compares what they find broken in it with the list of
// deliberate breaks. See docs/development/testing.md#compatibility-with-the-last-release.
package lastrelease

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const releasesFile = "hack/releases.txt"

// Release is the last one in hack/releases.txt.
type Release struct {
	Version, Commit string
	// Checkout is the absolute path of the working tree that is under test.
	Checkout string
	// Files has the release's documentation, examples, commands and importable packages.
	Files fs.FS
}

// Open reads the release from its commit. It skips the test if the checkout lacks that commit.
func Open(t *testing.T) Release {
	t.Helper()
	require.Programs(t, "git")
	r := Release{Checkout: findCheckout(t)}
	releases, err := os.ReadFile(filepath.Join(r.Checkout, releasesFile))
	require.NoError(t, err)
	fields := strings.Fields(string(releases))
	r.Version, r.Commit = fields[len(fields)-2], fields[len(fields)-1]

	if err := exec.CommandContext(t.Context(), "git", "-C", r.Checkout, "cat-file", "-e", r.Commit).Run(); err != nil {
		t.Skipf(`needs the commit of %s: use a Git clone, and run "git fetch --unshallow"`, r.Version)
	}
	command := exec.CommandContext(t.Context(), "git", "-C", r.Checkout, "archive", "--format=zip", "-0", r.Commit,
		"README.md", "docs", "examples", "client", "cmd", "pkg", "test/envtest")
	command.Stderr = os.Stderr
	archive, err := command.Output()
	require.NoError(t, err)
	r.Files, err = zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	require.NoError(t, err)
	return r
}

func findCheckout(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	require.NoError(t, err)
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, releasesFile)); err == nil {
			return dir
		}
	}
	t.Fatalf("no directory above the test's has %s", releasesFile)
	return ""
}

// Read returns the content of the release's files that match, by path.
func (r Release) Read(t *testing.T, match func(file string) bool) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(r.Files, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !match(file) {
			return err
		}
		content, err := fs.ReadFile(r.Files, file)
		files[file] = string(content)
		return err
	}))
	return files
}

// UserPages returns the Markdown of the release's user documentation, by path.
func (r Release) UserPages(t *testing.T) map[string]string {
	t.Helper()
	return r.Read(t, func(file string) bool {
		forContributors := path.Dir(file) == "docs/adr" || path.Dir(file) == "docs/development"
		return path.Ext(file) == ".md" && !forContributors
	})
}
