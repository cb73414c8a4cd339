// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Servers starts servers on demand. Stop stops all of them.
type Servers interface {
	// Target returns a server that meets the requirements.
	Target(ctx context.Context, requirements Requirements) (*Target, error)
	Stop(ctx context.Context) error
}

// Requirements describes the server that a scenario needs. Scenarios with equal requirements share a server.
type Requirements struct {
	Profile string
	// Etcd is true if the scenario needs direct access to the server's etcd.
	Etcd bool
	// Alone is true if the server must run only one scenario at a time.
	Alone bool
}

// Result is the outcome of a scenario.
type Result struct {
	Scenario *Scenario
	// Theirs holds the normalized exchanges of kube-apiserver, and Ours holds those of Pinnace. They have the same length if Err
	// is nil.
	Theirs, Ours []Exchange
	Differences  map[int][]Difference // keyed by exchange index
	// Took is the scenario's running time.
	Took time.Duration
	Err  error
}

// Run configures a run of the corpus.
type Run struct {
	Corpus    *Corpus
	Scenarios []*Scenario
	// The Theirs field starts kube-apiserver. If it is nil, responses are read from the Recordings directory.
	Theirs     Servers
	Recordings string
	// The Ours field starts Pinnace. If it is nil, only kube-apiserver runs.
	Ours Servers
	// Workers is the number of scenarios that run at once. At least one always runs.
	Workers int
	// Progress is called after each scenario.
	Progress func(done, all int, r Result)
}

// Play runs the scenarios concurrently. Scenarios marked Alone run one at a time on a separate server.
func (r *Run) Play(ctx context.Context) ([]Result, error) {
	results := make([]Result, len(r.Scenarios))
	queue := make(chan int)
	var wait sync.WaitGroup
	var mu sync.Mutex
	done := 0
	play := func(i int) {
		since := time.Now()
		results[i] = r.scenario(ctx, r.Scenarios[i])
		results[i].Took = time.Since(since)
		mu.Lock()
		defer mu.Unlock()
		done++
		if r.Progress != nil {
			r.Progress(done, len(results), results[i])
		}
	}
	for range max(1, r.Workers) {
		wait.Go(func() {
			for i := range queue {
				play(i)
			}
		})
	}
	wait.Go(func() {
		for i, s := range r.Scenarios {
			if s.Alone {
				play(i)
			}
		}
	})
	for i, s := range r.Scenarios {
		if !s.Alone {
			queue <- i
		}
	}
	close(queue)
	wait.Wait()
	return results, ctx.Err()
}

func (r *Run) scenario(ctx context.Context, s *Scenario) Result {
	out := Result{Scenario: s, Differences: map[int][]Difference{}}
	// Only a replay fails without a recording.
	recorded, theirsErr := Recorded(r.Recordings, s)
	out.Theirs = recorded
	var oursErr error
	var wait sync.WaitGroup
	if r.Theirs != nil {
		wait.Go(func() { out.Theirs, theirsErr = r.on(ctx, r.Theirs, s, recorded) })
	}
	if r.Ours != nil {
		wait.Go(func() { out.Ours, oursErr = r.on(ctx, r.Ours, s, recorded) })
	}
	wait.Wait()
	out.Err = errors.Join(theirsErr, oursErr)
	if out.Err != nil || r.Ours == nil {
		return out
	}
	if len(out.Theirs) != len(out.Ours) {
		out.Err = fmt.Errorf("%d exchanges from kube-apiserver, %d from Pinnace; if the scenario changed, run make parity-record", len(out.Theirs), len(out.Ours))
		return out
	}
	for i := range out.Ours {
		// A failed request is an error even if it failed on both servers.
		if failure := out.Theirs[i].Response.Failure; failure != "" {
			out.Err = fmt.Errorf("%s: kube-apiserver: %s", out.Theirs[i].Name, failure)
			return out
		}
		if out.Theirs[i].Name != out.Ours[i].Name {
			out.Err = fmt.Errorf("exchange %d is %q for kube-apiserver and %q for Pinnace; if the scenario changed, run make parity-record",
				i+1, out.Theirs[i].Name, out.Ours[i].Name)
			return out
		}
		if differences := r.Corpus.Compare(s, out.Theirs[i], out.Ours[i]); len(differences) > 0 {
			out.Differences[i] = differences
		}
	}
	return out
}

func (r *Run) on(ctx context.Context, servers Servers, s *Scenario, recorded []Exchange) ([]Exchange, error) {
	target, err := servers.Target(ctx, Requirements{Profile: s.Profile, Etcd: s.NeedsEtcd(), Alone: s.Alone})
	if err != nil {
		return nil, err
	}
	if s.Alone {
		if err := target.Clear(ctx); err != nil {
			return nil, err
		}
	}
	exchanges, err := r.Corpus.Play(ctx, s, target, recorded...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", target.Name, err)
	}
	s.Normalize(exchanges)
	return exchanges, nil
}

func explained(differences []Difference) bool {
	return !slices.ContainsFunc(differences, func(d Difference) bool { return d.Explanation == "" })
}

// Unexplained returns one line for each scenario that failed to run, and for each exchange that has an unexplained difference.
func Unexplained(results ...Result) []string {
	const maxDetail = 200
	var lines []string
	for _, r := range results {
		if r.Err != nil {
			lines = append(lines, fmt.Sprintf("%s: %s", r.Scenario.Name, clip(oneLine(r.Err.Error()), maxDetail)))
		}
		for i, e := range r.Ours {
			first := slices.IndexFunc(r.Differences[i], func(d Difference) bool { return d.Explanation == "" })
			if first < 0 {
				continue
			}
			lines = append(lines, fmt.Sprintf("%s: %s: differs in %s: got %d %q",
				r.Scenario.Name, e.Name, r.Differences[i][first].Path, e.Response.Code, clip(e.Response.message(), maxDetail)))
		}
	}
	return lines
}

// message returns the response's failure, its text or the message of its Status.
func (r *Response) message() string {
	return cmp.Or(r.Failure, r.Text, at(r.Documents, 0).At("message").orEmpty())
}

// Unused returns the IDs of the explanations that matched no difference.
func (c *Corpus) Unused(results []Result) []string {
	used := map[string]bool{}
	for _, r := range results {
		for _, differences := range r.Differences {
			for _, d := range differences {
				used[d.Explanation] = true
			}
		}
	}
	var out []string
	for _, e := range c.Explained {
		if !used[e.ID] && len(e.Modes) == 0 {
			out = append(out, e.ID)
		}
	}
	return out
}

type count struct{ cases, same, different, explained, failed int }

func (c *count) add(r Result) {
	if r.Err != nil {
		c.failed++
		return
	}
	c.cases += len(r.Ours)
	c.same += len(r.Ours) - len(r.Differences)
	for _, differences := range r.Differences {
		if explained(differences) {
			c.explained++
		} else {
			c.different++
		}
	}
}

// WriteTable writes the results as a table. Rows for which no scenario ran are omitted, unless allRows is true. An exchange is
// counted in each row that Scenario.Rows names, but only once in the total.
func (c *Corpus) WriteTable(out io.Writer, results []Result, allRows bool) {
	counts := map[string]*count{}
	var total count
	for _, r := range results {
		total.add(r)
		for _, row := range r.Scenario.Rows {
			if counts[row] == nil {
				counts[row] = &count{}
			}
			counts[row].add(r)
		}
	}
	line := func(title string, n count) {
		failed := ""
		if n.failed > 0 {
			failed = fmt.Sprintf("  %d scenarios failed", n.failed)
		}
		fmt.Fprintf(out, "  %-62s %6d %6d %10d %10d%s\n", title, n.cases, n.same, n.different, n.explained, failed)
	}
	fmt.Fprintf(out, "  %-62s %6s %6s %10s %10s\n", "", "cases", "same", "different", "explained")
	for _, section := range c.Sections {
		rows := section.Rows
		if !allRows {
			rows = slices.DeleteFunc(slices.Clone(rows), func(row Row) bool { return counts[row.ID] == nil })
		}
		if len(rows) > 0 {
			fmt.Fprintln(out, section.Name)
		}
		for _, row := range rows {
			if n := counts[row.ID]; n != nil {
				line(row.Title, *n)
			} else {
				line(row.Title, count{})
			}
		}
	}
	line("Total (each case counted once)", total)
}

// WriteDifferences writes a file for each scenario that has differences or failed to run, and returns a summary.
func WriteDifferences(dir string, results []Result) (string, error) {
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	unexplained, explainedOnly := 0, 0
	for _, r := range results {
		if r.Err == nil && len(r.Differences) == 0 {
			continue
		}
		if len(Unexplained(r)) > 0 {
			unexplained++
		} else {
			explainedOnly++
		}
		path := recordPath(dir, r.Scenario)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return "", err
		}
		if err := os.WriteFile(path, []byte(r.Text()), 0o644); err != nil {
			return "", err
		}
	}
	switch {
	case unexplained+explainedOnly == 0:
		return "no differences", nil
	case unexplained == 0:
		return fmt.Sprintf("only explained differences, in %d of %d scenarios, written to %s", explainedOnly, len(results), dir), nil
	default:
		return fmt.Sprintf("unexplained differences in %d of %d scenarios, and only explained ones in %d, written to %s", unexplained, len(results), explainedOnly, dir), nil
	}
}

// Text formats the differences for display.
func (r *Result) Text() string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s: %s\n", r.Scenario.Name, r.Scenario.Shows)
	if r.Err != nil {
		fmt.Fprintf(&out, "failed to run: %v\n", r.Err)
	}
	for i, e := range r.Ours {
		differences := r.Differences[i]
		if len(differences) == 0 {
			continue
		}
		fmt.Fprintf(&out, "\n%s%s\n> %s\n", exchangeMark, e.Name, oneLine(e.Request))
		for _, d := range differences {
			where := d.Path
			if d.Explanation != "" {
				where += "  (explained: " + d.Explanation + ")"
			}
			fmt.Fprintf(&out, "%s\n%s%s", where, prefixed("  kube-apiserver  ", d.Theirs), prefixed("  pinnace         ", d.Ours))
		}
	}
	return out.String()
}

func prefixed(prefix, text string) string {
	var out strings.Builder
	for i, line := range strings.Split(text, "\n") {
		if i == 30 {
			out.WriteString(prefix + "…\n")
			break
		}
		out.WriteString(prefix + clip(line, 1000) + "\n")
	}
	return out.String()
}

// Elapsed returns the time since the given instant, rounded for display.
func Elapsed(since time.Time) time.Duration { return time.Since(since).Round(100 * time.Millisecond) }
