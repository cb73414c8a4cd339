// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEveryAlertIsDocumentedAndTested(t *testing.T) {
	files := readFiles(t, `^(rules(_test)?\.yaml|monitoring\.md)$`)
	alertsIn := func(file, pattern string) []string {
		var names []string
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(files[file], -1) {
			names = append(names, match[1])
		}
		slices.Sort(names)
		return slices.Compact(names)
	}
	want := alertsIn("artifacts/charts/pinnace/monitoring/rules.yaml", `- alert: (\w+)`)
	if len(want) == 0 {
		t.Fatal("rules.yaml has no alerts")
	}
	const rowWithThreeCells = "(?m)^\\| `(Pinnace\\w+)` \\|(?: [^|]+ \\|){3}$"
	for file, pattern := range map[string]string{
		"docs/operations/monitoring.md":        rowWithThreeCells, // the cells are the alert's severity, condition and remedy
		"artifacts/monitoring/rules_test.yaml": `alertname(?:="|: )(\w+)`,
	} {
		if diff := cmp.Diff(want, alertsIn(file, pattern)); diff != "" {
			t.Errorf("alerts (-rules.yaml +%s):\n%s", file, diff)
		}
	}
}
