// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestReport runs the go command on a small module, so that it checks the real event format.
func TestReport(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		body, want         string
		fails, failsStrict bool
	}{
		"pass":        {body: `t.Log("hidden")`, want: "ok  \tsample"},
		"failure":     {body: `t.Run("a", func(t *testing.T) { t.Log("hidden\nhidden") }); t.Error("wrong value")`, want: "wrong value", fails: true},
		"build error": {body: `missing()`, want: "undefined: missing", fails: true},
		"crash":       {body: `go panic("crash"); select {}`, want: "panic: crash", fails: true},
		"stderr during a passing test": {
			body: `t.Run("a", func(*testing.T) { println("DATA RACE") }); t.Fail()`, want: "DATA RACE", fails: true,
		},
		"missing prerequisite": {
			body: `t.Log("hidden"); t.Skip("no tool")`, want: "Skipped: no tool\n    sample: TestSample\n\nTo run", failsStrict: true,
		},
		"subtest skipped without a reason": {
			body: `t.Run("a", func(t *testing.T) { t.Skip() })`, want: "no reason given\n    sample: TestSample/a\n", failsStrict: true,
		},
		"not applicable": {body: `t.Skip("not applicable: Linux only")`, want: "sample: TestSample\n\n0 passed, 1 skipped"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for file, content := range map[string]string{
				"go.mod":         "module sample\n",
				"sample_test.go": "package sample\nimport \"testing\"\nfunc TestSample(t *testing.T) {" + test.body + "}\n",
			} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			var out strings.Builder
			results := newReport(&out, false)
			commands := plan(allPackages, []string{dir}, nil, 1)
			if err := goTest(commands[len(commands)-1], results); (err != nil) != test.fails {
				t.Errorf("goTest returned %v, want failure: %t", err, test.fails)
			}
			if err := results.summarize(0, false); err != nil {
				t.Error(err)
			}
			if got := out.String(); !strings.Contains(got, test.want) || strings.Contains(got, "hidden") {
				t.Errorf("want %q and no logs of passing tests in:\n%s", test.want, got)
			}
			if err := results.summarize(0, true); (err != nil) != test.failsStrict {
				t.Errorf("summarize with failOnSkip returned %v, want failure: %t", err, test.failsStrict)
			}
		})
	}
}
