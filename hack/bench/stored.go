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
	"strconv"
	"time"
)

// storedCount is the number of certificates to issue in each round on a prefilled server. A round must span a garbage collection,
// even with the largest heap.
const storedCount = 6000

// storedServer is a running server that started with a number of records.
type storedServer struct {
	*session
	label   string
	records int
	// live and database are the sizes of the live heap and of the database before the first round, in bytes.
	live, database float64
	samples        map[figure][]float64
}

// measureRecords publishes the table of measureStored.
func measureRecords(ctx context.Context, args []string) (err error) {
	set := flag.NewFlagSet("bench records", flag.ExitOnError)
	rounds := set.Int("rounds", 5, "number of times each server is measured")
	share := set.Float64("share", 1, "scale factor for the numbers of records and requests; smaller is faster and less precise")
	document := set.String("write", "", "replace the generated results in this Markdown file")
	_ = set.Parse(args) // exits on error
	if *rounds < 1 || *share <= 0 {
		return errors.New("--rounds and --share must be greater than 0")
	}
	if (*share != 1 || *rounds < 3) && *document != "" {
		return errors.New("--write needs at least 3 rounds, and cannot be combined with --share")
	}
	environment, err := describe(ctx)
	if err != nil {
		return err
	}
	environment.rounds = *rounds
	dir, remove, err := dataDir()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	table, err := measureStored(ctx, run{rounds: *rounds, share: *share, dir: dir, log: logSince(time.Now())}, new(nodeRequests))
	if err != nil {
		return err
	}
	return environment.publish(set.Name(), table, *document)
}

// measureStored measures how the cost of a CertificateIssuance, memory and the database grow with the number of records. It
// returns a Markdown table. The servers take turns, and keep running because the large one takes long to fill and start. The
// rounds run during its first cleanup, which lasts about ten minutes.
func measureStored(ctx context.Context, r run, nodes *nodeRequests) (_ string, err error) {
	seed := filepath.Join(r.dir, "seed")
	if err := issueSeed(ctx, issuingPinnace("", program, directly), seed, nodes); err != nil {
		return "", err
	}
	servers := []*storedServer{{label: "10,000", records: int(10_000 * r.share)}, {label: "1,000,000", records: int(1_000_000 * r.share)}}
	for _, s := range servers {
		r.log("%s stored records: filling and starting", s.label)
		filled := prefilled(issuingPinnace("", program, directly), seed, s.records, recordKeys)
		if s.session, err = newSession(ctx, filled, filepath.Join(r.dir, s.label), r.share); err != nil {
			return "", err
		}
		defer func() { err = errors.Join(err, s.close(ctx)) }()
		if err := s.prepareRounds(ctx, nodes); err != nil {
			return "", fmt.Errorf("%s stored records: %w", s.label, err)
		}
	}
	r.log("waiting for the cleanup of expired records to start")
	if err := servers[len(servers)-1].awaitCleanup(ctx); err != nil {
		return "", err
	}
	for round := range r.rounds {
		r.log("round %d of %d with stored records", round+1, r.rounds)
		if err := measureRound(ctx, servers, round, nodes); err != nil {
			return "", err
		}
	}
	return storedTable(servers), nil
}

func measureRound(ctx context.Context, servers []*storedServer, round int, nodes *nodeRequests) error {
	for _, i := range order(round, len(servers)) {
		s := servers[i]
		s.issued = 0 // nothing is stored under a node's name, so its request can be sent again
		if err := (enrollment{nodes, 16, storedCount}).measure(ctx, s.session); err != nil {
			return fmt.Errorf("%s stored records: %w", s.label, err)
		}
		for p, value := range s.measured {
			s.samples[p.figure] = append(s.samples[p.figure], value)
		}
	}
	return nil
}

// prepareRounds warms up the server, and measures its live heap and database.
func (s *storedServer) prepareRounds(ctx context.Context, nodes *nodeRequests) (err error) {
	s.samples = map[figure][]float64{}
	if err := s.warmUpPrefilled(ctx, nodes); err != nil {
		return err
	}
	for range 2 { // objects in a sync.Pool survive one garbage collection
		if s.live, err = s.liveMemory(ctx); err != nil {
			return err
		}
	}
	metrics, err := s.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err != nil {
		return err
	}
	s.database, err = parseMetric(metrics, "etcd_mvcc_db_total_size_in_bytes")
	return err
}

// storedTable compares each server with the first, in the same rounds.
func storedTable(servers []*storedServer) string {
	rows := [][]string{{"Records at the start", "Rounds", "CPU per CertificateIssuance (ms)", "Ratio", "Certificates/s", "Memory (MiB)",
		"Live heap per record (bytes)", "Database per record (bytes)"}, nil}
	first := servers[0]
	for _, s := range servers {
		cpu := s.samples[cpuPerRequest]
		row := []string{s.label, strconv.Itoa(len(cpu)), medianAndRange(cpu, 1e-3), digits(median(cpu) / median(first.samples[cpuPerRequest])),
			digits(median(s.samples[requestRate])), digits(median(s.samples[anonymousMiB])), "", ""}
		if more := float64(s.records - first.records); more > 0 {
			row[6], row[7] = digits((s.live-first.live)/more), digits((s.database-first.database)/more)
		}
		rows = append(rows, row)
	}
	return markdown(rows)
}

// seedCount is the number of certificates that are issued through the API. The prefill function copies their stored objects.
const seedCount = 50

// issueSeed starts a server in dir, issues seedCount certificates, and stops the server. Its data stays in dir.
func issueSeed(ctx context.Context, c contender, dir string, nodes *nodeRequests) error {
	return writeSeed(ctx, c, dir, func(s *session) error { return enrollment{nodes, 1, seedCount}.warmUp(ctx, s) })
}

func writeSeed(ctx context.Context, c contender, dir string, write func(*session) error) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	s, err := newSession(ctx, c, dir, 1)
	if err != nil {
		return err
	}
	return errors.Join(write(s), s.close(ctx))
}

// prefilled returns a contender that starts with a copy of the seed directory, plus n more objects under each etcd key prefix.
func prefilled(c contender, seed string, n int, prefixes ...string) contender {
	return contender{c.name, func(ctx context.Context, dir string) (*server, error) {
		if err := prefill(ctx, seed, dir, n, prefixes...); err != nil {
			return nil, err
		}
		return c.start(ctx, dir)
	}}
}

// warmUpPrefilled warms up a prefilled server, and waits until its controllers have read the stored objects.
func (s *session) warmUpPrefilled(ctx context.Context, nodes *nodeRequests) error {
	s.issued = seedCount
	if err := (enrollment{nodes, 16, warmUpCount}).scaled(s.share).warmUp(ctx, s); err != nil {
		return err
	}
	return s.awaitIdle(ctx)
}

// awaitIdle waits until the server's CPU usage over two seconds is below 5% of one core.
func (s *session) awaitIdle(ctx context.Context) error {
	const period = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	for last := -period; ; {
		used, err := cpuTime(s.server.processes)
		if err != nil || used-last < period/20 {
			return err
		}
		last = used
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for the server to become idle: %w", context.Cause(ctx))
		case <-time.After(period):
		}
	}
}

// awaitCleanup waits until the server has started to look for expired records. No metric shows that, but it does so a minute after
// startup, with a jitter of 10%.
func (s *session) awaitCleanup(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(time.Until(s.readyAt.Add(66 * time.Second))):
		return nil
	}
}
