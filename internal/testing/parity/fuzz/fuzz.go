// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fuzz

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

const (
	workers           = 4
	progressEvery     = 5 * time.Second
	shrinkTries       = 1500
	maxShrinksPerKind = 2
	// maxResends is how many times an object is resent before the two responses count as different. Servers report validation
	// errors for map keys in random order, so a single mismatch can be due to chance.
	maxResends = 8
)

// Config configures a fuzzing run.
type Config struct {
	Ours, Theirs *rest.Config
	// Namespace exists on both servers.
	Namespace string
	// Seed determines the generated objects. Zero derives a seed from the clock.
	Seed     uint64
	Duration time.Duration
	// Cases, unless it is 0, ends the run after this many objects.
	Cases uint64
	Log   func(string, ...any)
	// Workers is the number of objects to test concurrently, or 0 for the default. With several workers, the object that is reported
	// for a difference can vary between runs.
	Workers int
}

// Finding is an object for which the servers return different responses.
type Finding struct {
	Object       []byte // YAML
	Ours, Theirs string // status, warnings and body
}

type run struct {
	Config
	ours, theirs *server

	mu                        sync.Mutex
	next                      uint64
	cases, refused, differing int
	seen                      map[string]int
	findings                  []Finding
}

// Run sends random DaemonSets for c.Duration, and returns about one minimized object for each kind of difference. Each
// object depends only on the seed and its sequence number. Run returns an error if a server does not respond.
func Run(ctx context.Context, c Config) ([]Finding, error) {
	if c.Seed == 0 {
		c.Seed = uint64(time.Now().UnixNano())
	}
	if c.Workers == 0 {
		c.Workers = workers
	}
	if c.Log == nil {
		c.Log = func(string, ...any) {}
	}
	r := &run{Config: c, seen: map[string]int{}}
	var err error
	if r.ours, err = newServer(c.Ours, c.Namespace); err != nil {
		return nil, err
	}
	if r.theirs, err = newServer(c.Theirs, c.Namespace); err != nil {
		return nil, err
	}
	c.Log("seed %d", c.Seed)
	// Only the generation of new objects has a deadline. Minimization uses the parent context, so it can finish after that deadline.
	timed, cancel := context.WithTimeout(ctx, c.Duration)
	defer cancel()
	err = r.work(ctx, timed)
	r.report()
	return r.findings, err
}

func (r *run) work(ctx, timed context.Context) error {
	errs := make([]error, r.Workers)
	var wait sync.WaitGroup
	for i := range r.Workers {
		wait.Go(func() {
			for timed.Err() == nil && errs[i] == nil {
				n := r.number()
				if r.Cases > 0 && n > r.Cases {
					return
				}
				errs[i] = r.runCase(ctx, n)
			}
		})
	}
	done := make(chan struct{})
	go func() {
		wait.Wait()
		close(done)
	}()
	ticker := time.NewTicker(progressEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			r.report()
		case <-done:
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return errors.Join(errs...)
		}
	}
}

func (r *run) number() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.next++
	return r.next
}

func (r *run) report() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Log("%d cases, %d%% rejected, %d with different responses, %d findings", r.cases, percent(r.refused, r.cases), r.differing, len(r.findings))
}

func percent(part, whole int) int {
	if whole == 0 {
		return 0
	}
	return part * 100 / whole
}

// runCase sends the nth generated object to both servers. If the responses differ, it minimizes the object and records a Finding.
func (r *run) runCase(ctx context.Context, n uint64) error {
	object := Generate(r.Seed, n)
	ours, theirs, different, err := r.compare(ctx, object)
	if err != nil {
		return err
	}
	if !r.recordResult(ours, theirs, different) {
		return nil
	}
	small := shrink(object, shrinkTries, func(candidate map[string]any) bool {
		_, _, different, err := r.compare(ctx, candidate)
		return err == nil && different
	})
	if ours, theirs, _, err = r.compare(ctx, small); err != nil {
		return err
	}
	text, err := yaml.Marshal(small)
	if err != nil {
		return fmt.Errorf("case %d: %w", n, err)
	}
	r.add(n, Finding{Object: text, Ours: ours.text(), Theirs: theirs.text()})
	return nil
}

// recordResult updates the statistics and reports whether the input should be minimized.
func (r *run) recordResult(ours, theirs reply, different bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cases++
	if theirs.code >= 400 {
		r.refused++
	}
	if !different {
		return false
	}
	r.differing++
	kind := kindOfDifference(ours.text(), theirs.text())
	r.seen[kind]++
	return r.seen[kind] <= maxShrinksPerKind
}

func (r *run) add(n uint64, f Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	key := "small: " + kindOfDifference(f.Ours, f.Theirs)
	r.seen[key]++
	if r.seen[key] > 1 {
		return
	}
	r.findings = append(r.findings, f)
	r.Log("case %d of seed %d got different responses:\n%s", n, r.Seed, f.Object)
}

// compare sends an object to both servers until their responses match. It gives up after maxResends retries.
func (r *run) compare(ctx context.Context, object map[string]any) (ours, theirs reply, different bool, err error) {
	fromOurs, fromTheirs := map[reply]bool{}, map[reply]bool{}
	for range 1 + maxResends {
		if ours, theirs, err = r.send(ctx, object); err != nil {
			return ours, theirs, false, err
		}
		fromOurs[ours], fromTheirs[theirs] = true, true
		if fromOurs[theirs] || fromTheirs[ours] {
			return ours, theirs, false, nil
		}
	}
	return ours, theirs, true, nil
}

func (r *run) send(ctx context.Context, object map[string]any) (ours, theirs reply, err error) {
	var oursErr, theirsErr error
	var wait sync.WaitGroup
	wait.Go(func() { ours, oursErr = r.ours.create(ctx, object) })
	wait.Go(func() { theirs, theirsErr = r.theirs.create(ctx, object) })
	wait.Wait()
	return ours, theirs, errors.Join(oursErr, theirsErr)
}

// kindOfDifference classifies a difference by its first mismatched line, with numbers and quoted values masked.
func kindOfDifference(ours, theirs string) string {
	digits := regexp.MustCompile(`[0-9]+`)
	quoted := regexp.MustCompile(`\\"[^"]*\\"`)
	a, b := strings.Split(ours, "\n"), strings.Split(theirs, "\n")
	for i := range max(len(a), len(b)) {
		var left, valid string
		if i < len(a) {
			left = a[i]
		}
		if i < len(b) {
			valid = b[i]
		}
		if left != valid {
			return quoted.ReplaceAllString(digits.ReplaceAllString(left+" / "+valid, "0"), "…")
		}
	}
	return ""
}
