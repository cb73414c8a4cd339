// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/parity"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	repository = "../../"
	recordings = repository + testdata + "/recorded"
)

// loadOnce loads the corpus once for all tests, which only read it. Loading takes seconds, because it validates every request.
var loadOnce = sync.OnceValues(func() (*parity.Corpus, error) { return parity.Load(os.DirFS(repository + testdata)) })

func load(t *testing.T) *parity.Corpus {
	t.Helper()
	corpus, err := loadOnce()
	require.NoError(t, err)
	return corpus
}

func TestCorpusIsLargeAndReachesEveryRow(t *testing.T) {
	t.Parallel()
	require.Long(t)
	corpus := load(t)
	exchanges := 0
	reached := map[string]int{}
	for _, s := range corpus.Scenarios {
		n := corpus.Count(s)
		exchanges += n
		for _, row := range s.Rows {
			reached[row] += n
		}
	}
	if exchanges < 1500 {
		t.Errorf("got %d exchanges, want at least 1500", exchanges)
	}
	for _, section := range corpus.Sections {
		for _, row := range section.Rows {
			if reached[row.ID] == 0 {
				t.Errorf("no scenario covers %s (%s)", row.ID, row.Title)
			}
		}
	}
}

// Every recording must belong to a scenario. Otherwise, no test would use the recording.
func TestEveryRecordingHasAScenario(t *testing.T) {
	t.Parallel()
	require.Long(t)
	var want, got []string
	for _, s := range load(t).Scenarios {
		want = append(want, filepath.Join(recordings, filepath.FromSlash(s.Name)+".txt"))
	}
	err := filepath.WalkDir(recordings, func(path string, entry os.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			got = append(got, path)
		}
		return err
	})
	require.NoError(t, err)
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("recordings (-want +got); run make parity-record:\n%s", diff)
	}
}

func TestDocumentListsEveryExplanation(t *testing.T) {
	t.Parallel()
	require.Long(t)
	text, err := os.ReadFile(repository + "docs/development/parity.md")
	require.NoError(t, err)
	var want, got []string
	for _, e := range load(t).Explained {
		want = append(want, e.ID)
		for _, sentence := range []string{e.Reason, e.Better} {
			if !strings.Contains(string(text), sentence) {
				t.Errorf("docs/development/parity.md lacks this sentence from explanation %s in explained.yaml: %s", e.ID, sentence)
			}
		}
	}
	for _, match := range regexp.MustCompile("(?m)^\\| `([a-z0-9-]+)`").FindAllStringSubmatch(string(text), -1) {
		got = append(got, match[1])
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("explanations (-in explained.yaml +in docs/development/parity.md):\n%s", diff)
	}
}
