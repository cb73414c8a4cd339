// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"io/fs"
	"maps"
	"regexp"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// A Kubernetes release can raise the Go version in go.mod. Images and workflows with an older one would fail only when
// they are used, which for some is during a release.
func TestGoVersionIsTheSameEverywhere(t *testing.T) {
	t.Parallel()
	texts := readFiles(t, `^go\.mod$|^Dockerfile|\.(md|sh)$`)
	delete(texts, "CHANGELOG.md")
	maps.Copy(texts, readWorkflows(t))
	want := regexp.MustCompile(`(?m)^go (1\.\d+)`).FindStringSubmatch(texts["go.mod"])[1]

	mention := regexp.MustCompile(`(?m)(?:^go |golang:|go-version: "|[nN]eed [^.]*\bGo )(1\.\d+)`)
	for file, text := range texts {
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			if match[1] != want {
				t.Errorf("%s has %q, but the main go.mod has Go %s", file, match[0], want)
			}
		}
	}
}

func readWorkflows(t *testing.T) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, pattern := range []string{".github/workflows/*.yaml", ".github/actions/*/action.yaml"} {
		files, err := fs.Glob(repository(), pattern)
		require.NoError(t, err)
		if len(files) == 0 {
			t.Fatalf("no file matches %s", pattern)
		}
		for _, file := range files {
			text, err := fs.ReadFile(repository(), file)
			require.NoError(t, err)
			texts[file] = string(text)
		}
	}
	return texts
}
