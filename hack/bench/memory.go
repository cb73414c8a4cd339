// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	memoryCommand   = "make bench-memory"
	concurrentLists = 20
)

// memoryRun checks that a server with all controllers holds many CSRs and serves concurrent LISTs within a memory limit.
type memoryRun struct {
	binary, dir             string
	csrs, created, limitMiB int
	rows                    [][]string
}

func measureMemory(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench memory", flag.ExitOnError)
	m := memoryRun{rows: [][]string{{"CSRs", "Phase", "Peak memory (MiB)", "pinnace_memory_usage_ratio", "Server CPU (s)"}, nil}}
	set.StringVar(&m.binary, "binary", program, "path of the pinnace binary")
	set.IntVar(&m.csrs, "csrs", 100_000, "number of CSRs")
	set.IntVar(&m.created, "create", 5000, "how many of the CSRs to create through the API; the others are written to the database before startup")
	set.IntVar(&m.limitMiB, "limit-mib", 1024, "memory limit")
	only := set.String("only", "", `measure only "pending" or "issued" CSRs`)
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	m.created = min(m.created, m.csrs-seedCount)
	if m.created < 1 || m.limitMiB < 1 {
		return fmt.Errorf("--csrs must be greater than %d, and --create and --limit-mib greater than 0", seedCount)
	}
	if *only != "" && *only != "pending" && *only != "issued" {
		return fmt.Errorf(`--only: %q is not "pending" or "issued"`, *only)
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	var remove func() error
	if m.dir, remove, err = dataDir(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	// In a container, the server sets the same limit. Setting it here needs no privileges.
	if err := os.Setenv("GOMEMLIMIT", fmt.Sprintf("%dMiB", m.limitMiB*85/100)); err != nil {
		return err
	}
	if *only != "issued" {
		err = m.run(ctx, "pending", func(s *session, first, n int) error {
			s.created[largeCSRs().key()] = first
			return s.fill(ctx, largeCSRs(), first+n)
		}, csrKeys)
	}
	if nodes := new(nodeRequests); err == nil && *only != "pending" {
		err = m.run(ctx, "issued", func(s *session, first, n int) error {
			s.issued = first
			return enrollment{nodes, 16, n}.warmUp(ctx, s)
		}, csrKeys, recordKeys)
	}
	if err != nil {
		return errors.Join(err, saveReport(memoryCommand, markdown(m.rows)))
	}
	environment.binary = m.binary
	return environment.publish(memoryCommand, markdown(m.rows), *document)
}

// largeCSRs returns CSRs that an annotation brings to 2 KB of JSON.
func largeCSRs() collection {
	c := existingCSRs()
	c.body = func(name string, number int, turn string) []byte {
		note := fmt.Appendf(nil, `"metadata": {"annotations": {"note": %q}, `, name+strings.Repeat("0123456789", 90))
		return bytes.Replace(csrBody(name, number, turn), []byte(`"metadata": {`), note, 1)
	}
	return c
}

// run measures CSRs in one state. The create function creates n of them, numbered from first, and stores objects under prefixes.
func (m *memoryRun) run(ctx context.Context, state string, create func(s *session, first, n int) error, prefixes ...string) (err error) {
	c, seed := issuingPinnace("", m.binary, viaCSR), filepath.Join(m.dir, state+"-seed")
	if err := writeSeed(ctx, c, seed, func(s *session) error { return create(s, 0, seedCount) }); err != nil {
		return err
	}
	fmt.Printf("%s CSRs: filling and starting\n", state)
	s, err := newSession(ctx, prefilled(c, seed, m.csrs-seedCount-m.created, prefixes...), filepath.Join(m.dir, state), 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	for _, phase := range []struct {
		name string
		work func() error
	}{
		{"start", func() error { return s.awaitIdle(ctx) }},
		{fmt.Sprintf("create the last %d", m.created), func() error { return create(s, seedCount, m.created) }},
		{fmt.Sprintf("%d LISTs, JSON", concurrentLists), func() error { return listConcurrently(ctx, s.user, jsonType) }},
		{fmt.Sprintf("%d LISTs, protobuf", concurrentLists), func() error { return listConcurrently(ctx, s.user, protobufType) }},
	} {
		row, err := m.phase(ctx, s, phase.work)
		heap, heapErr := s.admin.read(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap"})
		if err := errors.Join(err, heapErr, os.WriteFile(filepath.Join("bin", state+"-heap.pprof"), heap, 0o644)); err != nil {
			return fmt.Errorf("%s CSRs: %s: %w", state, phase.name, err)
		}
		m.rows = append(m.rows, append([]string{state, phase.name}, row...))
		fmt.Println(strings.Join(m.rows[len(m.rows)-1], "; "))
	}
	// The cleaner must not have made room. A page that has one item reports how many others exist.
	page, err := s.admin.read(ctx, request{method: http.MethodGet, path: existingCSRs().path + "?limit=1"})
	if err == nil && !bytes.Contains(page, fmt.Appendf(nil, `"remainingItemCount":%d}`, m.csrs-1)) {
		err = fmt.Errorf("the server does not have %d CSRs: %.400s", m.csrs, page)
	}
	return err
}

// phase samples the server's memory during work, and returns the figures of a table row.
func (m *memoryRun) phase(ctx context.Context, s *session, work func() error) ([]string, error) {
	before, err := cpuTime(s.server.processes)
	if err != nil {
		return nil, err
	}
	done, peak := make(chan error, 1), 0.0
	go func() { done <- work() }()
	for ; len(done) == 0; time.Sleep(20 * time.Millisecond) {
		used, _ := sumKilobytes(s.server.processes, "status", "RssAnon") // if the server has exited, work fails
		peak = max(peak, used/(1<<20))
	}
	after, cpuErr := cpuTime(s.server.processes)
	metrics, metricsErr := s.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err := errors.Join(<-done, cpuErr, metricsErr); err != nil {
		return nil, err
	}
	if peak > float64(m.limitMiB) {
		return nil, fmt.Errorf("the server used %.0f MiB, which exceeds the limit", peak)
	}
	usage, err := parseMetric(metrics, "pinnace_memory_usage_ratio")
	return []string{digits(peak), digits(usage), digits((after - before).Seconds())}, err
}

// listConcurrently sends unpaginated LISTs at once. Like client-go, it retries after a 429.
func listConcurrently(ctx context.Context, c *client, accept string) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	for range concurrentLists {
		group.Go(func() error {
			body, err := openWithRetry(ctx, c, request{method: http.MethodGet, path: existingCSRs().path, accept: accept})
			if err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, body)
			return errors.Join(err, body.Close())
		})
	}
	return group.Wait()
}
