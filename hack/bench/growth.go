// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// curve is how a figure grows with the number of objects or of watchers.
type curve struct {
	name string
	what string
	// unit is that of the report, in which a measured value times scale is.
	unit   string
	figure figure
	scale  float64
	// slope is the unit of what one more costs, in which a value of the report times slopeScale is.
	slope      string
	slopeScale float64
	run        func(ctx context.Context, s *session, n int) error
}

// byObjects are measured with more and more CertificateSigningRequests, each time after a restart.
func byObjects() []curve {
	return []curve{
		{"Anonymous memory", "All processes, 10 s after a restart and a forced garbage collection.", "MiB", anonymousMiB, 1, "KiB per object", 1024, heldMemory},
		{"Restart", "Time until the server is ready.", "s", readyAfter, 1, "µs per object", 1e6, restarted},
		{"Restart, CPU", "CPU time of all processes until the server is ready.", "s", readyCPU, 1, "µs per object", 1e6, restarted},
		{"GET", "CPU time for one object.", "µs", cpuPerRequest, 1, "ns per object", 1e3, getSome},
		{"LIST by signer", "CPU time for a list by the field spec.signerName, which 100 objects match.", "ms", cpuPerRequest, 1e-3, "µs per object", 1e3, listRare},
		{"Write, 100 watches by signer", "CPU time for an update that matches none of the watches.", "µs", cpuPerRequest, 1, "ns per object", 1e3, writeUnseen},
	}
}

// byWatchers are measured with more and more watches, and the fewest objects.
func byWatchers() []curve {
	return []curve{
		{"Write, unfiltered watches", "CPU time for an update that every watch receives, with 100 watches per connection.", "µs", cpuPerRequest, 1, "µs per watch", 1, writeSeen},
	}
}

// at is the workload under which a session has the figures of n objects or watchers.
func (c curve) at(n int) string { return c.name + " " + strconv.Itoa(n) }

// growthRun is a run of both servers.
type growthRun struct {
	contenders        []contender
	objects, watchers []int
	dir               string
	log               func(format string, args ...any)
	// measured are the figures by contender.
	measured map[string]map[point]float64
	watch    *neighbours
}

func measureGrowth(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench growth", flag.ExitOnError)
	most := set.Int("objects", 100_000, "maximum number of CSRs")
	document := set.String("write", "", "replace the generated results in this Markdown file, and growth.svg beside it")
	_ = set.Parse(args) // it exits when something is wrong
	if *most < 1000 {
		return errors.New("--objects must be at least 1000")
	}
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	program := filepath.Join("bin", "pinnace")
	circumstances, err := describe(ctx, assets, program)
	if err != nil {
		return err
	}
	began := time.Now()
	g := &growthRun{contenders: []contender{kubeAPIServer(assets), pinnace("Pinnace", program)}, watchers: []int{1, 100, 1000},
		measured: map[string]map[point]float64{}, log: func(format string, args ...any) {
			fmt.Printf("%6s  %s\n", time.Since(began).Round(time.Second), fmt.Sprintf(format, args...))
		}}
	for n := 1000; n < *most; n *= 10 {
		g.objects = append(g.objects, n)
	}
	g.objects = append(g.objects, *most)
	if err := g.play(ctx); err != nil {
		return err
	}
	others, err := g.watch.busy()
	if err != nil {
		return err
	}
	report := circumstances + fmt.Sprintf("- CPU used by other processes: %.2f cores\n", others)
	if others > quietShare || *most < 100_000 {
		report += "\n**Low confidence: the machine was busy, or the run was shortened.**\n"
	}
	report += "\n" + g.table()
	if err := saveReport("make bench-growth", report); err != nil {
		return err
	}
	picture := filepath.Join("bin", "growth.svg")
	if *document != "" {
		picture = filepath.Join(filepath.Dir(*document), "growth.svg")
	}
	if err := g.draw(picture); err != nil || *document == "" {
		return err
	}
	return writeDocument(*document, "make bench-growth", "![Cost by the number of objects and of watches](growth.svg)\n\n"+report)
}

// play measures one contender after the other.
func (g *growthRun) play(ctx context.Context) (err error) {
	// On the disk of the repository: a temporary directory may lie in memory.
	if g.dir, err = os.MkdirTemp("bin", "bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(g.dir)) }()
	if g.dir, err = filepath.Abs(g.dir); err != nil {
		return err
	}
	if g.watch, err = newNeighbours(); err != nil {
		return err
	}
	for i, c := range g.contenders {
		dir := filepath.Join(g.dir, strconv.Itoa(i))
		if err := os.Mkdir(dir, 0o700); err != nil {
			return err
		}
		if err := g.measure(ctx, c, dir); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return nil
}

func (g *growthRun) measure(ctx context.Context, c contender, dir string) (err error) {
	s, err := newSession(ctx, c, dir, 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.close(ctx, s)) }()
	g.measured[c.name] = s.measured
	for i, n := range g.objects {
		g.log("%s: creating %d objects", c.name, n)
		if err := s.fill(ctx, largeRequests(), n); err != nil {
			return err
		}
		g.log("%s: restarting", c.name)
		if err := g.close(ctx, s); err != nil {
			return err
		}
		if err := s.restart(ctx, c, dir); err != nil {
			return err
		}
		if err := g.curves(ctx, s, byObjects(), n); err != nil {
			return err
		}
		if i > 0 {
			continue
		}
		for _, watchers := range g.watchers {
			if err := g.curves(ctx, s, byWatchers(), watchers); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g *growthRun) curves(ctx context.Context, s *session, curves []curve, n int) error {
	for _, c := range curves {
		g.log("%s, with %d", c.name, n)
		s.workload = c.at(n)
		if err := c.run(ctx, s, n); err != nil {
			return fmt.Errorf("%s, with %d: %w", c.name, n, err)
		}
	}
	return nil
}

// close ends a server, and has what it used not count as that of neighbours. Again, it does nothing.
func (g *growthRun) close(ctx context.Context, s *session) error {
	if s.server == nil {
		return nil
	}
	used, err := cpuTime(s.server.processes)
	g.watch.server += used
	err = errors.Join(err, s.close(ctx))
	s.server = nil
	return err
}

// restart starts a server on the data of an earlier one.
func (s *session) restart(ctx context.Context, c contender, dir string) error {
	// Pinnace writes it when it's ready, and that is waited for.
	if err := os.Remove(filepath.Join(dir, "admin.kubeconfig")); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	began := time.Now()
	running, err := c.start(ctx, dir)
	if err != nil {
		return err
	}
	s.server, s.took = running, time.Since(began)
	return s.connect()
}

// largeRequests are CertificateSigningRequests of 2 KB, as those with an RSA key and a history are. The first 100 are for the rare signer.
func largeRequests() collection {
	c := requests()
	note := fmt.Appendf(nil, `"metadata": {"annotations": {"note": %q}, `, strings.Repeat("0123456789", 90))
	c.body = func(name string, number int, turn string) []byte {
		if number >= 100 {
			number = 1
		} else {
			number = 0
		}
		return bytes.Replace(requestBody(name, number, turn), []byte(`"metadata": {`), note, 1)
	}
	return c
}

func restarted(_ context.Context, s *session, _ int) error {
	s.record(readyAfter, s.took.Seconds())
	s.record(readyCPU, s.cpu.Seconds())
	return nil
}

func heldMemory(ctx context.Context, s *session, _ int) error {
	if _, err := s.live(ctx); err != nil { // it collects garbage
		return err
	}
	time.Sleep(10 * time.Second)
	return s.recordMemory()
}

// getSome sends so many requests that garbage is collected meanwhile, which happens once for as many bytes as there are in use.
func getSome(ctx context.Context, s *session, n int) error {
	return load{count: 30_000, request: func(i int) request {
		return request{method: http.MethodGet, path: requests().object(i % n)}
	}}.run(ctx, s)
}

const ofRareSigner = "fieldSelector=spec.signerName%3D" + rareSigner

func listRare(ctx context.Context, s *session, _ int) error {
	return load{count: 100, workers: 4, request: func(int) request {
		return request{method: http.MethodGet, path: requests().path + "?" + ofRareSigner, accept: jsonType}
	}}.run(ctx, s)
}

// annotate is a change of an object that only watchers of its signer see.
func annotate(object, turn int) request {
	return request{method: http.MethodPatch, path: requests().object(object), contentType: "application/merge-patch+json",
		body: fmt.Appendf(nil, `{"metadata": {"annotations": {"turn": "%d"}}}`, turn)}
}

func writeUnseen(ctx context.Context, s *session, n int) error {
	_, release, err := s.watch(ctx, requests(), "&"+ofRareSigner, 100)
	defer release()
	if err != nil {
		return err
	}
	return load{count: 6000, request: func(i int) request { // as many as that, for the same reason
		s.turns++
		return annotate(100+i%(n-100), s.turns)
	}}.run(ctx, s)
}

// writeSeen makes a change when all watchers have seen the last one, since a server ends the watches of those that fall behind.
func writeSeen(ctx context.Context, s *session, watchers int) error {
	const changes = 200
	streams, release, err := s.watch(ctx, requests(), "", watchers)
	defer release()
	if err != nil {
		return err
	}
	return s.cost(ctx, changes, func() error {
		group, ctx := errgroup.WithContext(ctx)
		seen := make(chan struct{}, watchers)
		for _, stream := range streams {
			// A watcher that waits in vain would wait for ever.
			stop := context.AfterFunc(ctx, func() { _ = stream.Close() })
			group.Go(func() error {
				defer stop()
				_, err := follow(stream, changes, func(int) time.Duration { seen <- struct{}{}; return 0 })
				return err
			})
		}
		group.Go(func() error {
			for turn := range changes {
				if err := s.user.do(ctx, annotate(0, turn)); err != nil {
					return err
				}
				for range watchers {
					select {
					case <-seen:
					case <-ctx.Done():
						return context.Cause(ctx)
					}
				}
			}
			return nil
		})
		return group.Wait()
	})
}
