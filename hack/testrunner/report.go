// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	modulePrefix = "github.com/pinnace-io/pinnace/"
	// notApplicable starts the message of a skip that installing something would not prevent.
	notApplicable = "not applicable:"
	// logContinuation indents the second and later lines of a t.Log message.
	logContinuation = "        "
)

// logLine matches the first line of a t.Log or t.Skip message.
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.+)`)

// event is a line of "go test -json"; see "go doc cmd/test2json".
type event struct {
	Action, Package, Test, Output string
}

// report turns events into go test's usual output, and collects the results.
type report struct {
	out     io.Writer
	verbose bool
	// pending is each running package's output, without that of tests that have passed or were skipped.
	pending map[string][]event
	// skipped holds test names by reason and package.
	skipped map[string]map[string][]string
	passed  int
	failed  []string
}

func newReport(out io.Writer, verbose bool) *report {
	return &report{out: out, verbose: verbose, pending: map[string][]event{}, skipped: map[string]map[string][]string{}}
}

func (r *report) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil {
			r.add(e)
		} else {
			fmt.Fprintf(r.out, "%s", line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) add(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if r.verbose {
			fmt.Fprint(r.out, e.Output)
		}
		if !strings.HasPrefix(e.Output, "=== ") {
			r.pending[e.Package] = append(r.pending[e.Package], e)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(e)
		} else {
			r.endTest(e)
		}
	}
}

func (r *report) endTest(e event) {
	subtest := strings.Contains(e.Test, "/")
	switch {
	case e.Action == "fail":
		return
	case e.Action == "pass" && !subtest:
		r.passed++
	case e.Action == "skip" && subtest && strings.HasPrefix(e.Test, "Fuzz"):
		// A fuzz target skips inputs that are out of its scope.
	case e.Action == "skip":
		r.addSkip(e)
	}
	// Drop only the test's own messages. Other output, such as a race report, may come from any goroutine.
	r.pending[e.Package] = slices.DeleteFunc(r.pending[e.Package], func(line event) bool {
		return line.Test == e.Test && (strings.HasPrefix(line.Output, "--- ") || logLine.MatchString(line.Output) ||
			strings.HasPrefix(line.Output, logContinuation))
	})
}

func (r *report) addSkip(e event) {
	reason := "no reason given"
	for _, line := range r.pending[e.Package] {
		if match := logLine.FindStringSubmatch(line.Output); match != nil && line.Test == e.Test {
			reason = match[1]
		}
	}
	if r.skipped[reason] == nil {
		r.skipped[reason] = map[string][]string{}
	}
	r.skipped[reason][e.Package] = append(r.skipped[reason][e.Package], e.Test)
}

func (r *report) endPackage(e event) {
	lines := r.pending[e.Package]
	delete(r.pending, e.Package)
	if e.Action == "fail" {
		r.failed = append(r.failed, strings.TrimPrefix(e.Package, modulePrefix))
	}
	for _, line := range lines {
		if !r.verbose && (e.Action == "fail" || strings.HasPrefix(line.Output, "ok  \t")) {
			fmt.Fprint(r.out, line.Output)
		}
	}
}

// summarize prints the skipped tests and the totals. With failOnSkip, a missing prerequisite is an error.
func (r *report) summarize(elapsed time.Duration, failOnSkip bool) error {
	skipped, missing := 0, 0
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		fmt.Fprintf(r.out, "\nSkipped: %s\n", reason)
		for _, pkg := range slices.Sorted(maps.Keys(r.skipped[reason])) {
			tests := r.skipped[reason][pkg]
			names := slices.Min(tests)
			if len(tests) > 1 {
				names += fmt.Sprintf(" and %d more", len(tests)-1)
			}
			fmt.Fprintf(r.out, "    %s: %s\n", strings.TrimPrefix(pkg, modulePrefix), names)
			skipped += len(tests)
			if !strings.HasPrefix(reason, notApplicable) {
				missing += len(tests)
			}
		}
	}
	if missing > 0 {
		fmt.Fprintln(r.out, "\nTo run the skipped tests, install openssl, curl and helm, then run \"make kube-binaries test\".")
	}
	fmt.Fprintf(r.out, "\n%d passed, %d skipped in %s\n", r.passed, skipped, elapsed.Round(time.Second))
	if len(r.failed) > 0 {
		fmt.Fprintln(r.out, "Failed packages:", strings.Join(r.failed, ", "))
	}
	if failOnSkip && missing > 0 {
		return fmt.Errorf("tests skipped for a missing prerequisite: %d", missing)
	}
	return nil
}
