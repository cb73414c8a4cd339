// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const concurrentLists = 20

// measureMemory checks that a server with all controllers survives concurrent LISTs under a cgroup memory limit.
func measureMemory(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench memory", flag.ExitOnError)
	sizes := set.String("sizes", "1000:128,10000:256,100000:2048", "comma-separated pairs of a CSR count and a memory limit in MiB")
	keep := set.Bool("keep", false, "keep the data directories")
	reuse := set.String("reuse", "", "data directory of an earlier run with the same CSR count, to skip creating them")
	_ = set.Parse(args) // exits on error
	report := "| CSRs | Limit, MiB | Phase | Peak anonymous memory, MiB | Server CPU, s | Duration, s | Retries after 429 |\n|--:|--:|---|--:|--:|--:|--:|\n"
	for size := range strings.SplitSeq(*sizes, ",") {
		m := memoryRun{filled: *reuse != ""}
		if _, err := fmt.Sscanf(size+"\n", "%d:%d\n", &m.objects, &m.limitMiB); err != nil || m.objects < 1 || m.limitMiB < 1 {
			return fmt.Errorf("--sizes: %q is not a pair such as 10000:256", size)
		}
		dir := *reuse
		if !m.filled {
			if dir, err = os.MkdirTemp("bin", "bench-"); err != nil {
				return err
			}
		}
		if err := m.run(ctx, dir); err != nil {
			return fmt.Errorf("%d CSRs in %d MiB (data and log are in %s): %w", m.objects, m.limitMiB, dir, err)
		}
		report += m.rows
		if !*keep && !m.filled {
			if err := os.RemoveAll(dir); err != nil {
				return err
			}
		}
	}
	return saveReport("make bench-memory", report)
}

// memoryRun measures one size.
type memoryRun struct {
	objects, limitMiB int
	// filled is true if the data directory already has the CSRs.
	filled  bool
	session *session
	retries atomic.Int64
	rows    string
}

func (m *memoryRun) run(ctx context.Context, dir string) (err error) {
	launcher := filepath.Join(dir, "launch")
	removeCgroup, err := writeLimitedLauncher(launcher, m.limitMiB)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeCgroup()) }()
	limited := contender{"Pinnace", func(ctx context.Context, dir string) (*server, error) {
		// On a busy machine, a LIST can take longer than the default timeout.
		return startPinnace(ctx, launcher, dir, "--controllers=*", "--request-timeout=5m")
	}}
	if !m.filled {
		if m.session, err = newSession(ctx, limited, dir, 1); err != nil {
			return err
		}
		err := m.phase("create", func() error { return m.session.fill(ctx, largeRequests(), m.objects) })
		if err == nil {
			err = m.phase("user, JSON", func() error { return m.list(ctx, m.session.user, jsonType) })
		}
		if err := errors.Join(err, m.session.close(ctx)); err != nil {
			return err
		}
	}
	s := &session{}
	if err := s.restart(ctx, limited, dir); err != nil {
		return err
	}
	m.session = s
	defer func() { err = errors.Join(err, s.close(ctx)) }()
	if err := m.phase("admin, protobuf, during a restart", func() error { return m.list(ctx, s.admin, protobufType) }); err != nil {
		return err
	}
	return m.phase("user, JSON, after a restart", func() error { return m.list(ctx, s.user, jsonType) })
}

// list sends unpaginated LISTs at once. Like client-go, it retries after a 429.
func (m *memoryRun) list(ctx context.Context, c *client, accept string) error {
	group, ctx := errgroup.WithContext(ctx)
	for range concurrentLists {
		group.Go(func() error {
			for deadline := time.Now().Add(10 * time.Minute); ; time.Sleep(time.Second) {
				err := c.do(ctx, request{method: http.MethodGet, path: requests().path, accept: accept})
				if !errors.Is(err, errThrottled) || time.Now().After(deadline) {
					return err
				}
				m.retries.Add(1)
			}
		})
	}
	return group.Wait()
}

// phase samples the server's memory during work, and adds a row to the report.
func (m *memoryRun) phase(name string, work func() error) error {
	processes, began := m.session.server.processes, time.Now()
	before, err := cpuTime(processes)
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- work() }()
	sample, progress := time.Tick(20*time.Millisecond), time.Tick(30*time.Second)
	for peak := 0.0; ; {
		used, err := sumKilobytes(processes, "status", "RssAnon")
		if err != nil {
			return fmt.Errorf("%s: the server exited after using %.0f MiB: %w", name, peak, err)
		}
		peak = max(peak, used/(1<<20))
		select {
		case <-sample:
		case <-progress:
			fmt.Printf("%d CSRs, %s: %.0f MiB after %v\n", m.objects, name, peak, time.Since(began).Round(time.Second))
		case err := <-done:
			after, cpuErr := cpuTime(processes)
			if err := errors.Join(err, cpuErr); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			row := fmt.Sprintf("| %d | %d | %s | %.0f | %.1f | %.1f | %d |\n",
				m.objects, m.limitMiB, name, peak, (after - before).Seconds(), time.Since(began).Seconds(), m.retries.Swap(0))
			fmt.Print(row)
			m.rows += row
			return nil
		}
	}
}
