// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestPrint(t *testing.T) {
	t.Parallel()
	report := doctor.Report{Findings: []doctor.Finding{
		{Check: "hull", Status: doctor.OK, Message: "dry"},
		{Check: "sails", Status: doctor.Warning, Message: "they have been mended so often that little of them is left", Remedy: "buy others"},
		{Check: "oars", Status: doctor.Problem, Message: "there are none", Remedy: "take them from the shed", Command: "fetch --from=/the/shed/behind/the/harbour --all oars"},
	}}
	for name, test := range map[string]struct {
		width int
		want  string
	}{
		"for programs": {want: `ok       hull   dry
warning  sails  they have been mended so often that little of them is left → buy others
problem  oars   there are none → take them from the shed: fetch --from=/the/shed/behind/the/harbour --all oars
`},
		"in a terminal": {width: 50, want: `ok       hull   dry
warning  sails  they have been mended so often
                that little of them is left
                → buy others
problem  oars   there are none
                → take them from the shed:
                fetch --from=/the/shed/behind/the/harbour --all oars
`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got strings.Builder
			report.Print(&got, test.width)
			if diff := cmp.Diff(test.want, got.String()); diff != "" {
				t.Errorf("printed (-want +got):\n%s", diff)
			}
		})
	}
}

// A finding can repeat the message of a webhook, a condition or an error, which other users control.
func TestPrintEscapesControlCharacters(t *testing.T) {
	t.Parallel()
	report := doctor.Report{Findings: []doctor.Finding{
		{Check: "etcd", Status: doctor.Problem, Message: "down\x1b[2K\nok", Remedy: "restart\a", Command: "restart\u009b"},
	}}
	for width, want := range map[int]string{
		0:  `problem  etcd  down\x1b[2K\nok → restart\a: restart\u009b` + "\n",
		80: `problem  etcd  down\x1b[2K ok` + "\n" + `               → restart\a: restart\u009b` + "\n",
	} {
		var got strings.Builder
		report.Print(&got, width)
		if diff := cmp.Diff(want, got.String()); diff != "" {
			t.Errorf("printed with width %d (-want +got):\n%s", width, diff)
		}
	}
}

// TestFiles checks that every manifest path mentioned in a remedy exists.
func TestFiles(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("*.go")
	require.NoError(t, err)
	named := 0
	for _, source := range sources {
		text, err := os.ReadFile(source)
		require.NoError(t, err)
		for _, path := range regexp.MustCompile(`\bartifacts/[\w*/.-]*\w`).FindAllString(string(text), -1) {
			named++
			if found, err := filepath.Glob(filepath.Join("..", "..", "..", path)); err != nil || len(found) == 0 {
				t.Errorf("%s mentions %s, which does not exist", source, path)
			}
		}
	}
	if named == 0 {
		t.Error("found no manifest paths in the source files")
	}
}
