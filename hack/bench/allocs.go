// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

const (
	// tolerance is the fraction by which an allocation count may differ from the baseline. Identical runs differ by up to 3%.
	tolerance = 0.05
	// allocsShare scales down the number of requests in each workload. The smaller sample is still accurate to within the tolerance.
	allocsShare = 0.3
)

type allocs struct {
	// The built field holds the Go version and architecture. Allocation counts depend on both.
	built string
	rows  []allocsRow
}

type allocsRow struct {
	workload string
	count    float64
}

func verifyAllocs(ctx context.Context, args []string) error {
	set := flag.NewFlagSet("bench allocs", flag.ExitOnError)
	update := set.Bool("update", false, "write the file instead of comparing with it")
	path := set.String("file", filepath.Join("hack", "bench", "allocs.txt"), "path of the baseline file")
	_ = set.Parse(args) // exits on error
	found, err := countAllocs(ctx)
	if err != nil {
		return err
	}
	if *update {
		return os.WriteFile(*path, []byte(found.String()), 0o644)
	}
	text, err := os.ReadFile(*path)
	if err != nil {
		return err
	}
	known, err := parseAllocs(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", *path, err)
	}
	report, err := known.compare(found)
	if errors.Is(err, errGrown) {
		fmt.Print(report, "Measuring again to reduce noise; the mean of both runs is used.\n")
		again, countErr := countAllocs(ctx)
		if countErr != nil {
			return countErr
		}
		report, err = known.compare(found.mean(again))
	}
	fmt.Print(report)
	return err
}

// countAllocs counts allocations for API requests with controllers disabled, and for certificate issuance with them enabled.
func countAllocs(ctx context.Context) (*allocs, error) {
	found := &allocs{built: runtime.Version() + " " + runtime.GOARCH}
	if err := found.add(ctx, pinnace("Pinnace", program), append(all(), requestWorkloads())); err != nil {
		return nil, err
	}
	return found, found.add(ctx, issuingPinnace("Pinnace", program, viaCSR), [][]workload{{allocsIssuance()}})
}

// add runs the workloads and appends their allocation counts. It skips workloads that do not measure allocations, such as
// startup.
func (a *allocs) add(ctx context.Context, c contender, parts [][]workload) (err error) {
	began := time.Now()
	r := run{
		contenders: []contender{c}, parts: parts,
		rounds: 1, share: allocsShare, allocsOnly: true, limit: 10 * time.Minute,
		// Disk latency does not affect the counts.
		probe: func(string) (time.Duration, error) { return 0, nil },
		log: func(format string, args ...any) {
			fmt.Fprintf(os.Stderr, "%6s  %s\n", time.Since(began).Round(time.Second), fmt.Sprintf(format, args...))
		},
	}
	if r.dir, err = os.MkdirTemp("", "bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	out, err := r.runRounds(ctx)
	if err != nil {
		return err
	}
	for _, w := range r.workloads() {
		if values := out.samples[point{w.name, allocsPerRequest}]; values != nil {
			a.rows = append(a.rows, allocsRow{w.name, values[c.name][0]})
		}
	}
	return nil
}

// mean averages the allocation counts of two runs. Taking the minimum instead could hide a regression.
func (a *allocs) mean(other *allocs) *allocs {
	out := &allocs{built: a.built}
	for i, row := range a.rows {
		out.rows = append(out.rows, allocsRow{row.workload, (row.count + other.rows[i].count) / 2})
	}
	return out
}

var errGrown = errors.New("allocations increased; if this is intended, run make update-allocs")

// compare reports how the measured counts (found) differ from the baseline (a). It returns an error if a count grew or the set of
// workloads changed.
func (a *allocs) compare(found *allocs) (report string, err error) {
	text, kinds := a.differences(found)
	switch {
	case !sameCompiler(a.built, found.built):
		text += fmt.Sprintf("Not enforced: the baseline was recorded with %s, and this run used %s.\n", a.built, found.built)
	case kinds["grown"]:
		err = errGrown
	case kinds["new"] || kinds["gone"]:
		err = errors.New("the set of workloads changed; run make update-allocs")
	case kinds["shrunk"]:
		text += "To record the improvement, run make update-allocs\n"
	default:
		text += fmt.Sprintf("All %d counts are within %g %% of the baseline.\n", len(found.rows), 100*tolerance)
	}
	return text, err
}

// differences returns text with one line per difference from the baseline. It also returns the kinds of difference that occurred:
// "new", "gone", "grown" or "shrunk".
func (a *allocs) differences(found *allocs) (text string, kinds map[string]bool) {
	kinds = map[string]bool{}
	addLine := func(kind, format string, args ...any) {
		kinds[kind] = true
		text += fmt.Sprintf("%-6s  %s\n", kind, fmt.Sprintf(format, args...))
	}
	for _, row := range found.rows {
		before := a.count(row.workload)
		change := row.count/before - 1
		switch {
		case before == 0:
			addLine("new", "%s: %s allocations per request", row.workload, digits(row.count))
		case change > tolerance:
			addLine("grown", "%s: from %s to %s allocations per request, %+.0f %%", row.workload, digits(before), digits(row.count), 100*change)
		case change < -tolerance:
			addLine("shrunk", "%s: from %s to %s allocations per request, %+.0f %%", row.workload, digits(before), digits(row.count), 100*change)
		}
	}
	for _, row := range a.rows {
		if found.count(row.workload) == 0 {
			addLine("gone", "%s", row.workload)
		}
	}
	return text, kinds
}

// count returns the allocations of a workload, or 0 if it is unknown.
func (a *allocs) count(workload string) float64 {
	for _, row := range a.rows {
		if row.workload == workload {
			return row.count
		}
	}
	return 0
}

// sameCompiler reports whether two builds have the same Go minor version and architecture. Allocation counts change between Go
// releases, but rarely between patch releases.
func sameCompiler(a, b string) bool {
	goA, archA, _ := strings.Cut(a, " ")
	goB, archB, _ := strings.Cut(b, " ")
	return version.Lang(goA) == version.Lang(goB) && archA == archB
}

const allocsHeader = `# Baseline of allocations per request. "make verify-allocs" checks it, "make update-allocs" writes it.
`

func (a *allocs) String() string {
	var text strings.Builder
	text.WriteString(allocsHeader + fmt.Sprintf("%8s  %s\n", "with", a.built))
	for _, row := range a.rows {
		fmt.Fprintf(&text, "%8s  %s\n", digits(row.count), row.workload)
	}
	return text.String()
}

func parseAllocs(text string) (*allocs, error) {
	a := &allocs{}
	for line := range strings.Lines(strings.TrimPrefix(text, allocsHeader)) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if first == "with" {
			a.built = rest
			continue
		}
		count, err := strconv.ParseFloat(first, 64)
		if err != nil {
			return nil, fmt.Errorf("line %q does not start with a count: %w", line, err)
		}
		a.rows = append(a.rows, allocsRow{rest, count})
	}
	return a, nil
}
